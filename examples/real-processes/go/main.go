// Writes a payment for each order. With BUG=1, it commits without waiting for the payments.
package main

import (
	"context"
	"log"
	"os"
	"os/signal"
	"strings"
	"syscall"
	"time"

	"github.com/twmb/franz-go/pkg/kgo"
)

func main() {
	client, err := kgo.NewClient(
		kgo.SeedBrokers(strings.Split(os.Getenv("KAFKA_BROKERS"), ",")...),
		kgo.ConsumerGroup("billing"),
		kgo.ConsumeTopics("orders"),
		kgo.DisableAutoCommit(),
		kgo.SessionTimeout(6*time.Second),
		kgo.HeartbeatInterval(time.Second),
		kgo.ProducerLinger(20*time.Millisecond),
	)
	if err != nil {
		log.Fatal(err)
	}
	defer client.Close()
	always := context.Background()
	running, stop := signal.NotifyContext(always, syscall.SIGTERM)
	defer stop()
	for running.Err() == nil {
		orders := client.PollFetches(running).Records()
		for _, order := range orders {
			log.Printf("received %s", order.Value)
			client.Produce(always, &kgo.Record{Topic: "payments", Key: order.Key, Value: order.Value}, paid)
		}
		if os.Getenv("BUG") != "1" {
			client.Flush(always)
		}
		if err := client.CommitRecords(always, orders...); err != nil {
			log.Printf("the commit failed: %v", err)
		}
	}
}

func paid(payment *kgo.Record, err error) {
	if err != nil {
		log.Fatalf("the payment failed: %v", err)
	}
	log.Printf("paid %s", payment.Value)
}
