// Package manual takes commands and example files out of the manual's pages, so that tests run what a reader would copy.
package manual

import (
	"os"
	"regexp"
	"testing"
)

// Example returns the YAML block of a page whose first line is a comment with the name of a file.
func Example(tb testing.TB, page, name string) string {
	tb.Helper()
	return find(tb, page, "(?s)```yaml\n(# "+regexp.QuoteMeta(name)+"\n.*?)```")
}

// Script returns the shell block of a page that begins with a text.
func Script(tb testing.TB, page, start string) string {
	tb.Helper()
	return find(tb, page, "(?s)```sh\n("+regexp.QuoteMeta(start)+".*?)```")
}

// Command returns the first line of a page that begins with a text, with the lines that continue it.
func Command(tb testing.TB, page, start string) string {
	tb.Helper()
	return find(tb, page, `(?m)^(`+regexp.QuoteMeta(start)+`(?:.*\\\n)*.*)$`)
}

func find(tb testing.TB, page, pattern string) string {
	tb.Helper()
	text, err := os.ReadFile(page)
	if err != nil {
		tb.Fatal(err)
	}
	match := regexp.MustCompile(pattern).FindStringSubmatch(string(text))
	if match == nil {
		tb.Fatalf("nothing in %s matches %s", page, pattern)
	}
	return match[1]
}
