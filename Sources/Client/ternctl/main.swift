import EtcdCtl

await EtcdCtlMain.run()
