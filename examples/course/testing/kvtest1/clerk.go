package kvtest

type IKVClerk interface {
	Get(key string) (value string, version int, err string)
	Put(key, value string, version int) (err string)
}
