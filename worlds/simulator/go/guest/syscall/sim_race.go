//go:build race

package syscall

// `go build -race` would add this package, which has the detector.
import _ "runtime/race"

// The linker relocates the detector's object file only in a dynamic program. This makes one without any library.
//
//go:cgo_import_dynamic _ _ ""
