// Command test-summary counts the results in a folder: the *.json files of go test -json, and Ginkgo's reports in
// *.ginkgo. It names the failed tests, counts the skipped ones by reason, and lists those in the folder's skipped.txt.
package main

import (
	"fmt"
	"io"
	"os"
	"path/filepath"
)

func main() {
	if len(os.Args) != 2 {
		fmt.Fprintln(os.Stderr, "usage: test-summary FOLDER")
		os.Exit(2)
	}
	if err := run(os.Args[1], os.Stdout); err != nil {
		fmt.Fprintln(os.Stderr, "test-summary:", err)
		os.Exit(1)
	}
}

func run(folder string, out io.Writer) error {
	files, err := os.ReadDir(folder)
	if err != nil {
		return fmt.Errorf("list the results: %w", err)
	}
	all := results{skipped: map[string][]string{}}
	counters := map[string]func([]byte) error{".json": all.add, ".ginkgo": all.addSpecs}
	for _, file := range files {
		count, isResult := counters[filepath.Ext(file.Name())]
		if !isResult {
			continue
		}
		events, err := os.ReadFile(filepath.Join(folder, file.Name()))
		if err != nil {
			return fmt.Errorf("read the results: %w", err)
		}
		if err := count(events); err != nil {
			return fmt.Errorf("%s: %w", file.Name(), err)
		}
	}
	list := filepath.Join(folder, "skipped.txt")
	if err := os.WriteFile(list, []byte(all.skippedTests()), 0o644); err != nil {
		return fmt.Errorf("list the skipped tests: %w", err)
	}
	_, err = io.WriteString(out, all.summary(list))
	return err
}
