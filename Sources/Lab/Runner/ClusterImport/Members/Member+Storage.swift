import ClusterModel

extension Member {
    /// Nil if its database and its WAL are on a disk that outlasts the process and its container.
    var storageProblem: BootstrapProblem? {
        let wal = self["wal-dir"].map(self.launch.storage.medium(of:)) ?? .disk
        return switch max(self.dataMedium, wal) {
        case .disk: nil
        case .unknown: .dataPlaceUnknown
        case .container: .dataOutsideVolume
        case .memory: .dataInMemory
        }
    }

    private var dataMedium: Storage.Medium {
        let storage = self.launch.storage
        // An image gives its directory in a variable, which a configuration file overrides.
        let preset = self.hasConfigurationFile ? nil : storage.dataDirectory
        guard let directory = self["data-dir"] ?? preset else {
            let mayBeSet = self.launch.variables.isOpen && !self.hasConfigurationFile
            let medium = storage.medium(of: "default.etcd")
            return mayBeSet ? max(storage.mediumOfUnknownPath, min(medium, .unknown)) : medium
        }
        return storage.medium(of: "\(directory)/member")
    }
}
