package main

import (
	"errors"
	"os"
)

// createFile writes a new file. It fails if the name exists, even as a symbolic link, so it never overwrites a file.
func createFile(name string, content []byte) error {
	file, err := os.OpenFile(name, os.O_WRONLY|os.O_CREATE|os.O_EXCL, 0o644)
	if err != nil {
		return err
	}

	_, writeErr := file.Write(content)
	return errors.Join(writeErr, file.Close())
}
