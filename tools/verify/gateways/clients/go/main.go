// See ../../application.ts. An additional first argument names the library.
package main

import (
	"bufio"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"os"
	"strconv"
	"strings"
	"sync"
	"sync/atomic"
	"time"
)

const partitions = 3

type client struct {
	bootstrap []string
	id        string
}

// A producer returns from send when the record is acknowledged, or when its library has given up.
type producer struct {
	send  func(key []byte, partition int) error
	close func() error
}

type library interface {
	producer(client) (producer, error)
	// consume returns only with an error from which its library does not recover.
	consume(c client, group string, minBytes int, consumed func(key []byte)) error
}

var (
	libraries       = map[string]library{"franz-go": franzGo{}, "sarama": saramaLibrary{}, "kafka-go": kafkaGo{}}
	password, topic = os.Args[3], os.Args[4]
	tlsConfig       = &tls.Config{RootCAs: x509.NewCertPool()}
	value           = []byte(strings.Repeat("tea ", 50))
	numbers         atomic.Int64
	isStopping      atomic.Bool
)

func main() {
	chosen := libraries[os.Args[1]]
	tlsConfig.RootCAs.AppendCertsFromPEM(must(os.ReadFile(os.Args[2])))
	var producers sync.WaitGroup
	for input := bufio.NewScanner(os.Stdin); input.Scan(); fmt.Println("done") {
		switch words := strings.Fields(input.Text()); words[0] {
		case "consume":
			group := words[2]
			reader := client{strings.Split(words[1], ","), group + "-reader"}
			consumed := func(key []byte) { fmt.Printf("consumed %s %s\n", group, key) }
			go func() { report(chosen.consume(reader, group, must(strconv.Atoi(words[3])), consumed)) }()
		case "produce":
			for _, id := range words[4:] {
				producers.Go(func() {
					report(produce(chosen, client{strings.Split(words[1], ","), id}, must(strconv.Atoi(words[3]))))
				})
			}
		default:
			isStopping.Store(true)
			producers.Wait()
			isStopping.Store(false)
		}
	}
}

func produce(chosen library, c client, rate int) error {
	p, err := chosen.producer(c)
	if err != nil {
		return err
	}
	for sent := 0; !isStopping.Load(); sent++ {
		key := strconv.AppendInt(nil, numbers.Add(1), 10)
		if err := p.send(key, sent%partitions); err != nil {
			report(err)
		} else {
			fmt.Printf("acknowledged %s %s\n", key, c.id)
		}
		time.Sleep(time.Second / time.Duration(rate))
	}
	return p.close()
}

func report(err error) {
	if err != nil {
		fmt.Println("error", strings.ReplaceAll(err.Error(), "\n", " "))
	}
}

func must[T any](result T, err error) T {
	if err != nil {
		panic(err)
	}
	return result
}
