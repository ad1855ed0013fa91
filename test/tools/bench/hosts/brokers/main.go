// Starts and stops a broker for each argument, "own" or "hosted". Prints the milliseconds of each as JSON.
// With -parallel N, N goroutines do that at once, and write records to each broker.
package main

import (
	"encoding/json"
	"flag"
	"os"
	"sync"
	"time"

	"odradek/odradektest"
)

func main() {
	parallel := flag.Int("parallel", 1, "the number of goroutines")
	flag.Parse()
	topic := odradektest.Topic{Name: "orders"}
	for *parallel > 1 && len(topic.Records) < 1000 {
		topic.Records = append(topic.Records, odradektest.Record{Value: "coffee"})
	}
	var samples []float64
	for _, kind := range flag.Args() {
		options := []odradektest.Option{odradektest.WithTopics(topic)}
		if kind == "own" {
			options = append(options, odradektest.WithOwnProcess())
		}
		started := time.Now()
		var group sync.WaitGroup
		for range *parallel {
			group.Add(1)
			go func() {
				defer group.Done()
				server, err := odradektest.NewServer(options...)
				check(err)
				check(server.Close())
			}()
		}
		group.Wait()
		samples = append(samples, time.Since(started).Seconds()*1000)
	}
	check(json.NewEncoder(os.Stdout).Encode(samples))
}

func check(err error) {
	if err != nil {
		panic(err)
	}
}
