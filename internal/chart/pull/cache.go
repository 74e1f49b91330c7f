package pull

import (
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// unfinished starts the name of a file that is being written.
const unfinished = ".pull-"

// descriptionSuffix names the file with the chart.Description of an archive. It changes with the meaning of that.
const descriptionSuffix = ".v1.json"

// ErrFull says that a Cache has no room for another chart, and may remove none.
var ErrFull = errors.New("the chart cache is full")

// Cache keeps downloaded charts in memory, and their archives in a folder that processes may share. It is safe for concurrent use.
type Cache struct {
	// Folder has an archive for each key; empty keeps none.
	Folder string
	// Chart names the only chart in the cache, and keys are its versions. Without it, the key of an archive is its SHA-256.
	Chart string
	// Keyring verifies each archive when it is stored or read from the folder; nil accepts unsigned ones.
	Keyring *Keyring
	// DefaultKeyring takes the place of a Keyring that does not exist.
	DefaultKeyring Keyring
	// Limits bound one archive.
	Limits chart.Limits
	// MaxCharts and MaxBytes bound the cache. The least recently used charts make room, unless KeepOld refuses the new one instead.
	MaxCharts int
	MaxBytes  int64
	KeepOld   bool
	// Priority ranks the keys: the lowest makes room first, and none for a lower one. It must not call the cache, and may be nil.
	Priority func(key string) int
	// Describe keeps a file beside each archive whose key is its digest, so that later processes need not unpack it to know its chart.
	Describe bool
	// Now is the clock.
	Now func() time.Time

	mu   sync.Mutex
	held map[string]cached
}

// cached is an entry. Its chart is nil until the archive is read from the folder.
type cached struct {
	chart *chart.Chart
	size  int64
	used  time.Time
}

// lock returns the unlock function. The first call lists what earlier processes left in the folder.
func (c *Cache) lock() func() {
	c.mu.Lock()
	if c.held != nil {
		return c.mu.Unlock
	}
	c.held = map[string]cached{}
	entries, _ := os.ReadDir(c.Folder) // The first write creates it.
	for _, entry := range entries {
		key := strings.TrimPrefix(strings.TrimSuffix(entry.Name(), ".tgz"), c.Chart+"-")
		switch info, err := entry.Info(); {
		case err != nil:
		case entry.Name() == filepath.Base(c.file(key)):
			c.held[key] = cached{size: info.Size(), used: info.ModTime()}
		case strings.HasPrefix(entry.Name(), unfinished) && c.Now().Sub(info.ModTime()) > time.Minute: // Its writer was killed.
			_ = os.RemoveAll(filepath.Join(c.Folder, entry.Name()))
		}
	}
	return c.mu.Unlock
}

// file returns the path of an archive. That of a version has Helm's name for it, which its signature covers.
func (c *Cache) file(key string) string {
	if c.Chart != "" {
		key = c.Chart + "-" + key
	}
	return filepath.Join(c.Folder, key+".tgz")
}

// Get returns a chart and counts that as a use. An archive that fails its check is removed. The error is chart.ErrNotCached for an unknown key.
func (c *Cache) Get(key string) (*chart.Chart, error) {
	unlock := c.lock()
	entry, ok := c.held[key]
	if ok {
		entry.used = c.Now()
		c.held[key] = entry
	}
	unlock()
	if !ok {
		return nil, chart.ErrNotCached
	} else if entry.chart != nil {
		return entry.chart, nil
	}
	_ = os.Chtimes(c.file(key), entry.used, entry.used)
	packed, _ := os.ReadFile(c.file(key)) // A failure shows as an archive that cannot be opened.
	return c.open(key, packed)
}

// Put checks an archive, with its signature if there is one, and stores it.
func (c *Cache) Put(key string, packed, signature []byte) (*chart.Chart, error) {
	c.lock()() // The folder is listed before anything is written to it.
	var err error
	if c.Folder != "" && signature != nil {
		err = WriteFile(c.file(key)+provenanceSuffix, signature)
	}
	if c.Folder != "" && err == nil {
		err = WriteFile(c.file(key), packed)
	}
	if err != nil && c.Keyring != nil { // Helm verifies files. Without a keyring, memory will do.
		return nil, err
	}
	return c.open(key, packed)
}

// open checks that an archive is what its key says, and adds the chart.
func (c *Cache) open(key string, packed []byte) (opened *chart.Chart, err error) {
	defer func() {
		if err != nil {
			defer c.lock()()
			c.drop(key)
		}
	}()
	if c.Keyring != nil {
		if packed, err = c.Keyring.or(c.DefaultKeyring).Verify(c.file(key)); err != nil {
			return nil, err
		}
	}
	if opened, err = c.unpack(key, packed); err != nil {
		return nil, fmt.Errorf("the archive cannot be used: %w", err)
	}
	if c.Chart != "" && opened.Ref != (chart.Ref{Name: c.Chart, Version: key}) || c.Chart == "" && Digest(packed) != key {
		return nil, fmt.Errorf("%w: the archive holds %s", ErrOtherChart, opened.Ref)
	}
	return opened, c.Add(key, opened, int64(len(packed)))
}

// unpack opens an archive, by its description if it has one.
func (c *Cache) unpack(key string, packed []byte) (*chart.Chart, error) {
	if !c.Describe || c.Folder == "" || Digest(packed) != key {
		return chart.FromArchive(packed, c.Limits)
	}
	var known chart.Description
	text, _ := os.ReadFile(c.file(key) + descriptionSuffix) // Without it, the archive is unpacked.
	if json.Unmarshal(text, &known) == nil && known.Limits == c.Limits && known.Digest != "" {
		return chart.Described(packed, known), nil
	}
	opened, err := chart.FromArchive(packed, c.Limits)
	if err != nil {
		return nil, err
	}
	if text, err = json.Marshal(opened.Description()); err == nil {
		_ = WriteFile(c.file(key)+descriptionSuffix, text) // It only saves time.
	}
	return opened, nil
}

// Add keeps a chart in memory, in place of the one that has its key. The error is ErrFull.
func (c *Cache) Add(key string, opened *chart.Chart, size int64) error {
	defer c.lock()()
	delete(c.held, key)
	for {
		total := size
		for _, entry := range c.held {
			total += entry.size
		}
		if len(c.held) < c.MaxCharts && total <= c.MaxBytes {
			c.held[key] = cached{chart: opened, size: size, used: c.Now()}
			return nil
		}
		victim := c.victimFor(key)
		if c.KeepOld || victim == "" {
			return ErrFull
		}
		c.drop(victim)
	}
}

// victimFor returns the chart that makes room for a new one, or "" if none may.
func (c *Cache) victimFor(key string) string {
	priority := c.Priority
	if priority == nil {
		priority = func(string) int { return 0 }
	}
	victim, lowest := "", priority(key)
	for other, entry := range c.held {
		rank := priority(other)
		if rank < lowest || rank == lowest && (victim == "" || entry.used.Before(c.held[victim].used)) {
			victim = other
			lowest = rank
		}
	}
	return victim
}

// Charts returns the charts by key, without counting that as a use. One that Get has not read from the folder yet is nil.
func (c *Cache) Charts() map[string]*chart.Chart {
	defer c.lock()()
	out := make(map[string]*chart.Chart, len(c.held))
	for key, entry := range c.held {
		out[key] = entry.chart
	}
	return out
}

// Prune removes the charts that a function selects by key and last use, and reports whether there were any.
func (c *Cache) Prune(remove func(key string, used time.Time) bool) bool {
	defer c.lock()()
	before := len(c.held)
	for key, entry := range c.held {
		if remove(key, entry.used) {
			c.drop(key)
		}
	}
	return len(c.held) < before
}

func (c *Cache) drop(key string) {
	if delete(c.held, key); c.Folder != "" {
		_ = os.Remove(c.file(key))
		_ = os.Remove(c.file(key) + provenanceSuffix)
		_ = os.Remove(c.file(key) + descriptionSuffix)
	}
}

// WriteFile writes a file of a cache, with its folder, so that a reader sees all of it or nothing.
func WriteFile(file string, content []byte) error {
	_ = os.MkdirAll(filepath.Dir(file), 0o700) // If that fails, so does the next call.
	part, err := os.CreateTemp(filepath.Dir(file), unfinished)
	if err == nil {
		defer func() { _ = os.Remove(part.Name()) }()
		_, err = part.Write(content)
		if err = errors.Join(err, part.Close()); err == nil {
			err = os.Rename(part.Name(), file)
		}
	}
	if err != nil {
		return fmt.Errorf("write to the chart cache: %w", err)
	}
	return nil
}
