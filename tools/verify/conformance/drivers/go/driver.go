// A member of a share group with franz-go; see cases/share-groups.mjs. Arguments: bootstrap, topic, group.
package main

import (
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/signal"
	"strings"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func emit(event map[string]any) {
	line, _ := json.Marshal(event)
	fmt.Println(string(line))
}

func main() {
	var failed atomic.Bool
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Args[1], ",")...),
		kgo.ConsumeTopics(os.Args[2]),
		kgo.ShareGroup(os.Args[3]),
		kgo.ShareMaxRecords(20),
		kgo.FetchMaxWait(500*time.Millisecond),
		kgo.ShareAckCallback(func(_ *kgo.Client, results kgo.ShareAckResults) {
			if !results.Ok() {
				failed.Store(true)
			}
		}),
	)
	if err != nil {
		emit(map[string]any{"event": "error", "error": err.Error()})
		os.Exit(1)
	}
	running, stop := signal.NotifyContext(context.Background(), syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		accepted := []string{}
		client.PollFetches(running).EachRecord(func(record *kgo.Record) {
			job := string(record.Value)
			emit(map[string]any{"event": "received", "job": job, "deliveryCount": record.DeliveryCount()})
			switch {
			case strings.HasPrefix(job, "bad"):
				record.Ack(kgo.AckReject)
			case strings.HasPrefix(job, "retry") && record.DeliveryCount() == 1:
				record.Ack(kgo.AckRelease)
			default:
				record.Ack(kgo.AckAccept)
				accepted = append(accepted, job)
			}
		})
		// The callback has run for every acknowledgement when FlushAcks returns.
		if flushed := client.FlushAcks(context.Background()) == nil; !failed.Swap(false) && flushed {
			emit(map[string]any{"event": "accepted", "jobs": accepted})
		}
	}
	client.Close()
	emit(map[string]any{"event": "done"})
}
