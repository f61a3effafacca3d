module driver

go 1.25

require github.com/twmb/franz-go v1.22.4
