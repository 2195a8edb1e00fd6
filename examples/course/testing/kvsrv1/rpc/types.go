package rpc

type (
	Err      = string
	Tversion = int
)

const OK, ErrNoKey, ErrVersion = "ok", "no key", "version"
