// An application that uses etcd's Go client with all endpoints.
//
// It alternates puts and linearizable gets at a fixed rate, without waiting for earlier responses, until
// SIGTERM. For each request it prints "KIND OUTCOME START LATENCY", with the start in Unix seconds.
package main

import (
	"context"
	"flag"
	"fmt"
	"log"
	"os"
	"os/signal"
	"strings"
	"sync"
	"syscall"
	"time"

	"go.etcd.io/etcd/clientv3"
)

func main() {
	rate := flag.Int("rate", 100, "requests per second")
	timeout := flag.Duration("timeout", time.Second, "the deadline of each request")
	flag.Parse()

	client, err := clientv3.New(clientv3.Config{Endpoints: strings.Split(os.Getenv("ETCDCTL_ENDPOINTS"), ",")})
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()

	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM)
	ticker := time.NewTicker(time.Second / time.Duration(*rate))
	var open sync.WaitGroup
	for number := 0; ; number++ {
		select {
		case <-stop:
			open.Wait()
			return
		case <-ticker.C:
			open.Add(1)
			go func(isWrite bool) {
				defer open.Done()
				request(client, isWrite, *timeout)
			}(number%2 == 0)
		}
	}
}

func request(client *clientv3.Client, isWrite bool, timeout time.Duration) {
	start := time.Now()
	ctx, cancel := context.WithTimeout(context.Background(), timeout)
	defer cancel()
	var err error
	kind, outcome := "read", "ok"
	if isWrite {
		kind = "write"
		_, err = client.Put(ctx, "/go-client/key", "value")
	} else {
		_, err = client.Get(ctx, "/go-client/key")
	}
	if err != nil {
		outcome = "failed"
	}
	fmt.Printf("%s %s %.3f %v\n", kind, outcome, float64(start.UnixNano())/1e9, time.Since(start))
}
