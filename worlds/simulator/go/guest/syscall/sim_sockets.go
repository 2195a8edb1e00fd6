// Marshals the calls on sockets, pipes and devices. Their behavior is implemented in the host.

package syscall

import (
	"internal/runtime/host"
	"unsafe"
)

var simDatagram [SizeofSockaddrAny + host.MaxData]byte

func simSocketCall(trap uintptr, fd int32, a simArgs) int {
	switch trap {
	case SYS_READ:
		return simRead(fd, simBytes(a[1], a[2]))
	case SYS_WRITE:
		return simWrite(fd, simBytes(a[1], a[2]))
	case SYS_WRITEV:
		return simWriteParts(fd, unsafe.Slice(simAt[Iovec](a[1]), a[2]))
	case SYS_SENDTO:
		return simSend(fd, simBytes(a[1], a[2]), simBytes(a[4], a[5]))
	case SYS_RECVFROM:
		return simReceive(fd, simBytes(a[1], a[2]), a[3], a[4], a[5])
	case SYS_SENDMSG, SYS_RECVMSG:
		message := simAt[Msghdr](a[1])
		if message.Iovlen != 1 {
			break
		}
		data := unsafe.Slice(message.Iov.Base, message.Iov.Len)
		if trap == SYS_SENDMSG {
			return simSend(fd, data, unsafe.Slice(message.Name, message.Namelen))
		}
		message.Controllen, message.Flags = 0, 0
		return simReceive(fd, data, a[2], simAddress(message.Name), simAddress(&message.Namelen))
	case SYS_CLOSE:
		host.Post(host.Close, fd, 0, 0, nil)
		host.Reset(int(fd))
		return 0
	case SYS_BIND:
		return simResult(host.Call(host.Bind, fd, 0, 0, simBytes(a[1], a[2])))
	case SYS_CONNECT:
		return simResult(host.Call(host.Connect, fd, 0, 0, simBytes(a[1], a[2])))
	case SYS_LISTEN:
		return simResult(host.Call(host.Listen, fd, 0, 0, nil))
	case SYS_SHUTDOWN:
		return simResult(host.Call(host.Shutdown, fd, int32(a[1]), 0, nil))
	case SYS_ACCEPT4:
		if host.Descriptors[fd-host.FirstFD].WouldBlock() {
			return -int(EAGAIN)
		}
		return simAdopt(simQueryAddress(host.Accept, fd, a))
	case SYS_GETSOCKNAME:
		return simQueryAddress(host.LocalAddress, fd, a)
	case SYS_GETPEERNAME:
		return simQueryAddress(host.PeerAddress, fd, a)
	case SYS_SETSOCKOPT:
		host.Post(host.SetOption, fd, int32(a[1]), int32(a[2]), simBytes(a[3], a[4]))
		return 0
	case SYS_GETSOCKOPT:
		result, value := host.Call(host.GetOption, fd, int32(a[1]), int32(a[2]), nil)
		simStoreSized(a[3], a[4], value)
		return result
	case SYS_FCNTL:
		if a[1] == F_DUPFD || a[1] == F_DUPFD_CLOEXEC {
			return simUnsupported("a duplicate of a socket's descriptor")
		}
		if a[1] == F_GETFL {
			return O_RDWR | O_NONBLOCK
		}
		return 0
	case SYS_FSTAT:
		return simStore(a[1], Stat_t{Mode: S_IFSOCK | 0o777})
	case SYS_FSYNC:
		return -int(EINVAL)
	case SYS_LSEEK:
		return -int(ESPIPE)
	}
	return simUnsupported("")
}

func simAdopt(fd int) int {
	if fd >= host.FirstFD {
		host.Reset(fd)
	}
	return fd
}

func simRead(fd int32, into []byte) int {
	descriptor := &host.Descriptors[fd-host.FirstFD]
	if n := descriptor.ReadCached(into); n > 0 {
		host.Post(host.Read, fd, int32(n), 0, nil)
		return n
	}
	if descriptor.WouldBlock() {
		return -int(EAGAIN)
	}
	result, data := host.Call(host.Read, fd, int32(min(len(into), host.MaxData)), 0, nil)
	copy(into, data)
	return result
}

func simWrite(fd int32, data []byte) int {
	descriptor := &host.Descriptors[fd-host.FirstFD]
	data = data[:min(len(data), host.MaxData)]
	if len(data) >= int(descriptor.Writable) {
		return simResult(host.Call(host.Write, fd, 0, 0, data))
	}
	descriptor.Writable -= int32(len(data))
	host.Post(host.Write, fd, 0, 0, data)
	return len(data)
}

// The parts are joined, because they may be one datagram.
func simWriteParts(fd int32, parts []Iovec) int {
	length := 0
	for _, part := range parts {
		length += copy(simDatagram[length:], unsafe.Slice(part.Base, part.Len))
	}
	return simWrite(fd, simDatagram[:length])
}

func simSend(fd int32, data, to []byte) int {
	if len(to) == 0 {
		return simWrite(fd, data)
	}
	length := copy(simDatagram[:], to)
	length += copy(simDatagram[length:], data)
	return simResult(host.Call(host.SendTo, fd, int32(len(to)), 0, simDatagram[:length]))
}

func simReceive(fd int32, into []byte, flags, from, fromLength uintptr) int {
	if flags&^(MSG_DONTWAIT|MSG_CMSG_CLOEXEC) != 0 {
		return simUnsupported("a flag of recvfrom, such as MSG_PEEK")
	}
	if host.Descriptors[fd-host.FirstFD].WouldBlock() {
		return -int(EAGAIN)
	}
	result, data := host.Call(host.ReceiveFrom, fd, int32(min(len(into), host.MaxData)), 0, nil)
	if result >= 0 {
		copy(into, data[:result])
		simStoreSized(from, fromLength, data[result:])
	}
	return result
}

func simQueryAddress(op host.Op, fd int32, a simArgs) int {
	result, address := host.Call(op, fd, 0, 0, nil)
	simStoreSized(a[1], a[2], address)
	return result
}

// simStoreSized fills an optional buffer whose capacity is replaced by the length of the value.
func simStoreSized(buffer, length uintptr, value []byte) {
	if buffer != 0 {
		copy(simBytes(buffer, uintptr(*simAt[uint32](length))), value)
		*simAt[uint32](length) = uint32(len(value))
	}
}
