// The program in the image of the test's pods.
//
//	hog                            sleeps, as the sandbox container
//	hog exit MIB                   uses MIB of memory and exits, as an init container
//	hog hold FILE [CACHED MIB]     uses as many MiB of memory as the number in FILE; also writes MIB to the file CACHED and
//	                               keeps reading it, so that it stays in the active page cache, which is in the working set
//	hog fork FILE COUNT            starts COUNT processes that each run "hog hold FILE", and exits with 137 if one of them ends
//
// With HOG_GRACEFUL=1, it exits with 0 on SIGTERM, as most servers do.
package main

import (
	"os"
	"os/signal"
	"strconv"
	"syscall"
	"time"
)

const mib = 1 << 20

var (
	blocks [][]byte
	buffer [mib]byte // reading into one buffer keeps the program's own memory constant
)

func hold(target int) {
	for len(blocks) < target {
		block, err := syscall.Mmap(-1, 0, mib, syscall.PROT_READ|syscall.PROT_WRITE, syscall.MAP_PRIVATE|syscall.MAP_ANON)
		if err != nil {
			return
		}
		for i := 0; i < mib; i += 4096 {
			block[i] = 1
		}
		blocks = append(blocks, block)
	}
	for len(blocks) > target {
		last := len(blocks) - 1
		syscall.Munmap(blocks[last])
		blocks = blocks[:last]
	}
}

func read(path string) (total int) {
	fd, err := syscall.Open(path, syscall.O_RDONLY, 0)
	if err != nil {
		return 0
	}
	defer syscall.Close(fd)
	for {
		n, err := syscall.Read(fd, buffer[:])
		if n <= 0 || err != nil {
			return total
		}
		total = n
	}
}

func targetIn(path string) (target int, ok bool) {
	n := read(path)
	for _, c := range buffer[:n] {
		if c < '0' || c > '9' {
			break
		}
		target, ok = target*10+int(c-'0'), true
	}
	return target, ok
}

func write(path string, size int) {
	file, err := os.Create(path)
	if err != nil {
		panic(err)
	}
	for range size {
		if _, err := file.Write(buffer[:]); err != nil {
			panic(err)
		}
	}
	file.Sync()
	file.Close()
}

func number(text string) int {
	value, err := strconv.Atoi(text)
	if err != nil {
		panic(err)
	}
	return value
}

func main() {
	if os.Getenv("HOG_GRACEFUL") == "1" {
		terminated := make(chan os.Signal, 1)
		signal.Notify(terminated, syscall.SIGTERM)
		go func() {
			<-terminated
			os.Exit(0)
		}()
	}
	args := os.Args[1:]
	switch {
	case len(args) == 2 && args[0] == "exit":
		hold(number(args[1]))
		time.Sleep(time.Second)
	case len(args) == 3 && args[0] == "fork":
		for range number(args[2]) {
			if _, err := syscall.ForkExec("/hog", []string{"hog", "hold", args[1]}, &syscall.ProcAttr{Files: []uintptr{0, 1, 2}}); err != nil {
				panic(err)
			}
		}
		for {
			if _, err := syscall.Wait4(-1, nil, 0, nil); err != syscall.EINTR {
				os.Exit(137)
			}
		}
	case len(args) >= 2 && args[0] == "hold":
		if len(args) == 4 {
			write(args[2], number(args[3]))
		}
		for round := 0; ; round++ {
			if target, ok := targetIn(args[1]); ok {
				hold(target)
			}
			// Pages become active when they are read again, and stay active while they are read.
			if len(args) == 4 && (round < 3 || round%20 == 0) {
				read(args[2])
			}
			time.Sleep(100 * time.Millisecond)
		}
	default:
		for {
			time.Sleep(time.Hour)
		}
	}
}
