// The network interfaces of a simulated machine.

package net

import (
	"internal/race"
	"os"
)

// Set only for the race detector. A lookup takes a lock and reads a file, and so orders goroutines
// that Linux would not.
var simKnownIP IP

func init() {
	if race.Enabled {
		simKnownIP = simOwnIP()
	}
}

func simInterfaces(index int) ([]Interface, error) {
	ip := simOwnIP()
	all := []Interface{
		{Index: 1, MTU: 65536, Name: "lo", Flags: FlagUp | FlagRunning | FlagLoopback},
		{Index: 2, MTU: 1500, Name: "eth0", Flags: FlagUp | FlagRunning, HardwareAddr: append(HardwareAddr{2, 0}, ip.To4()...)},
	}
	if index == 0 {
		return all, nil
	}
	if index > len(all) {
		return nil, nil
	}
	return all[index-1 : index], nil
}

func simInterfaceAddrs(of *Interface) ([]Addr, error) {
	loopback := []Addr{
		&IPNet{IP: IPv4(127, 0, 0, 1), Mask: CIDRMask(8, 32)},
		&IPNet{IP: ParseIP("::1"), Mask: CIDRMask(128, 128)},
	}
	own := &IPNet{IP: simOwnIP(), Mask: CIDRMask(16, 32)}
	switch {
	case of == nil:
		return []Addr{loopback[0], own, loopback[1]}, nil
	case of.Index == 1:
		return loopback, nil
	case of.Index == 2:
		return []Addr{own}, nil
	}
	return nil, nil
}

func simOwnIP() IP {
	if simKnownIP != nil {
		return append(IP(nil), simKnownIP...)
	}
	name, _ := os.Hostname()
	addresses, _ := lookupStaticHost(name)
	return ParseIP(addresses[0])
}
