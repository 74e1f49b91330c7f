package harborclient

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"io"
	"iter"
	"maps"
	"net/http"
	"net/url"
	"strconv"
	"strings"
)

// pageSize is the largest that Harbor allows, and maxList bounds a list, in bytes.
const (
	pageSize = 100
	maxList  = 4 << 20
)

// List reads all pages of a list. Query is Harbor's own, such as {"q": {"name=alpha"}}. An empty list is an answer only when the
// credentials are good: Harbor gives one to those that are not, too.
func List[T any](ctx context.Context, c *Client, at string, query url.Values) ([]T, error) {
	var all []T
	size := 0
	for page, err := range Pages[T](ctx, c, at, query) {
		if err != nil {
			return nil, err
		}
		if size += page.size; size > maxList {
			return nil, c.concealed(ctx, &Error{Method: http.MethodGet, Path: at, Class: Unavailable, Message: errTooMuch.Error()})
		}
		all = append(all, page.Entries...)
	}
	return all, nil
}

// Page is a part of a list.
type Page[T any] struct {
	Entries []T
	// size is the length of the answer, in bytes.
	size int
}

// Pages reads a list of any length as List does, one page at a time. An error is the last thing that it yields.
func Pages[T any](ctx context.Context, c *Client, at string, query url.Values) iter.Seq2[Page[T], error] {
	return func(yield func(Page[T], error) bool) {
		for read, length := 0, pageSize; ; {
			page, err := readPage[T](ctx, c, at, query, read/length+1, length)
			if errors.Is(err, errTooLarge) && length > 1 {
				length /= 10 // It still divides the number of entries read.
				continue
			}
			if read += len(page.Entries); read == 0 && err == nil {
				err = c.CheckLogin(ctx)
			}
			if !yield(page, err) || err != nil || len(page.Entries) != length {
				return
			}
		}
	}
}

func readPage[T any](ctx context.Context, c *Client, at string, query url.Values, number, length int) (Page[T], error) {
	asked := url.Values{"page": {strconv.Itoa(number)}, "page_size": {strconv.Itoa(length)}}
	maps.Copy(asked, query)
	a, err := c.read(ctx, call{method: http.MethodGet, path: at, query: asked})
	if err != nil {
		return Page[T]{}, err
	}
	part, err := entries[T](a.body)
	if err == nil && len(part) > length {
		err = errTooMuch
	}
	if err != nil {
		return Page[T]{}, c.concealed(ctx, &Error{Method: http.MethodGet, Path: at, Class: Unavailable, Message: err.Error()})
	}
	return Page[T]{Entries: part, size: len(a.body)}, nil
}

// Best reads the results of a search for users or groups, the shortest names first. Harbor answers every page of those with the first one.
func Best[T any](ctx context.Context, c *Client, at string, query url.Values) ([]T, error) {
	asked := url.Values{"page_size": {strconv.Itoa(pageSize)}}
	maps.Copy(asked, query)
	var found []T
	err := c.Search(ctx, at, asked, &found)
	return found, err
}

var (
	errNoList   = errors.New("the answer is not a list of the expected form")
	errTooMuch  = errors.New("the list is too long")
	errTooLarge = errors.New("the answer is too large")
)

// entries reads one page. It reads no further than a page may be long: a short text can have very many empty entries.
func entries[T any](page []byte) ([]T, error) {
	d := json.NewDecoder(bytes.NewReader(page))
	switch token, err := d.Token(); {
	case errors.Is(err, io.EOF), err == nil && token == nil:
		return nil, nil
	case err != nil || token != json.Delim('['):
		return nil, errNoList
	}
	var out []T
	for d.More() {
		if len(out) == pageSize {
			return nil, errTooMuch
		}
		var one T
		if d.Decode(&one) != nil {
			return nil, errNoList
		}
		out = append(out, one)
	}
	return out, nil
}

// First returns the first entry that is the one looked for, or a NotFound.
func First[T any](list []T, at string, is func(T) bool) (T, error) {
	for _, entry := range list {
		if is(entry) {
			return entry, nil
		}
	}
	var none T
	return none, Missing(at)
}

// Missing is the error for an object that does not exist, where Harbor itself does not say so.
func Missing(at string) error {
	return &Error{Method: http.MethodGet, Path: at, Class: NotFound, Status: http.StatusNotFound, Message: "not found"}
}

// Exactly is a query for entries whose field has this value. Harbor decodes a query twice. It has no escape for a comma, so a value
// with one is not filtered by.
func Exactly(field, value string) url.Values {
	if strings.IndexAny(value, `~[{(\`) == 0 {
		value = `\` + value // These would begin a pattern.
	}
	return filter(field, value)
}

// Containing is a query for entries whose field contains a text in any case. A text with a comma is not filtered by.
func Containing(field, text string) url.Values { return filter(field, "~"+text) }

func filter(field, value string) url.Values {
	if strings.Contains(value, ",") {
		return url.Values{}
	}
	return url.Values{"q": {field + "=" + strings.NewReplacer("%", "%25", "+", "%2B").Replace(value)}}
}

// Flat returns a value as JSON has it, for comparisons that do not depend on Go types.
func Flat(value any) any {
	text, err := json.Marshal(value)
	if err != nil {
		return nil
	}
	var out any
	_ = json.Unmarshal(text, &out)
	return out
}
