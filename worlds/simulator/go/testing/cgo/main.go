// A program that cannot be built without cgo.
package main

// static void nothing(void) {}
import "C"

func main() { C.nothing() }
