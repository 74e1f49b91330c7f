package pull

import (
	"errors"
	"fmt"
	"io/fs"
	"maps"
	"path/filepath"
	"slices"
	"sync"
	"time"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// PulledChart is the one chart that is pulled. Those of add-ons are bundled.
const PulledChart = "gitlab"

const (
	// indexLife is how long an index is taken to be complete, unless a version is asked for that it does not list.
	indexLife = 30 * time.Minute
	// indexPause is the shortest time between two reads of the index.
	indexPause = time.Minute
	// pullPause is how long after a failure a chart is pulled again.
	pullPause = 10 * time.Minute
	// maxWaiting is how many pulls can be waiting for their turn. One more is noted when it is asked for again.
	maxWaiting = 100
	// maxCached and maxCachedBytes bound the cache. A resource may ask for any version that is listed.
	maxCached      = 20
	maxCachedBytes = 512 << 20
)

// Options say where the charts of a Shelf are.
type Options struct {
	// Folder holds the bundled charts.
	Folder fs.FS
	// Repository has the others; nil pulls nothing, and the settings below mean nothing then.
	Repository *Repository
	// CacheFolder keeps pulled charts.
	CacheFolder string
	// CacheTTL is how long one is kept without being used; 0 keeps it.
	CacheTTL time.Duration
	// Keyring holds the keys that charts must be signed with; nil uses them unsigned.
	Keyring *Keyring
	// DefaultKeyring takes the place of a Keyring that does not exist.
	DefaultKeyring Keyring
	// KeyAdvice says how to add a key, for the error that there is none.
	KeyAdvice string
	// Changed is called when there are other charts or versions than before. It must not block, and may be nil.
	Changed func()
	// Now is the clock.
	Now func() time.Time
}

// Shelf has all charts there are. It answers from memory; Start does the work in the background.
type Shelf struct {
	options Options
	// waiting are the versions to pull, refresh asks for the index.
	waiting chan string
	refresh chan struct{}
	// optional are the versions to pull that no stored resource needs yet. They have their own workers.
	optional   chan string
	priorities *priorities

	mu      sync.Mutex
	bundled *chart.Catalogue
	// listing is the state of the folder that bundled was read in, unsettled another one that was seen once.
	listing, unsettled string
	cache              *Cache
	// keyringState is what the failures of pulls depend on, besides the repository.
	keyringState string
	index        *Index
	// indexErr is why the last read failed. indexTried is when that was, indexRead when the last good one was.
	indexErr              error
	indexTried, indexRead time.Time
	pulls                 map[string]*attempt // by chart.VersionKey
	// versions are those of PulledChart, wherever they are.
	versions []string
	// started are the optional pulls of the last quotaWindow.
	started []optionalPull
	// progress is closed and replaced when a pull or a read of the index ends.
	progress chan struct{}
}

// attempt is what is known of the pull of a version that is not there yet.
type attempt struct {
	// waits says that it is to be pulled or being pulled.
	waits bool
	// optional says that no reconcile has asked for it.
	optional bool
	err      error
	// next is when it may be tried again.
	next time.Time
}

// NewShelf opens the charts that are on disk and returns what keeps others there from being used.
func NewShelf(options Options) (*Shelf, []chart.Problem) {
	s := &Shelf{options: options, waiting: make(chan string, maxWaiting), refresh: make(chan struct{}, 1), pulls: map[string]*attempt{}}
	s.optional = make(chan string, maxWaiting)
	s.progress = make(chan struct{})
	s.priorities = &priorities{now: options.Now, asked: map[claim]time.Time{}}
	s.listing, _ = listingOf(options.Folder)
	s.keyringState = s.stateOfKeys()
	var problems []chart.Problem
	s.bundled, problems = chart.OpenCatalogue(options.Folder, chart.DefaultLimits())
	s.cache = &Cache{
		Chart: PulledChart, Keyring: options.Keyring, Limits: chart.DefaultLimits(), MaxCharts: maxCached, MaxBytes: maxCachedBytes, Now: options.Now,
		DefaultKeyring: options.DefaultKeyring, Priority: s.priorities.of,
	}
	if options.Repository != nil {
		s.cache.Folder = options.CacheFolder
	}
	for version := range s.cache.Charts() {
		if _, err := s.cache.Get(version); err != nil && !errors.Is(err, chart.ErrNotCached) {
			problems = append(problems, chart.Problem{Entry: filepath.Base(s.cache.file(version)), Sentence: err.Error(), Cause: err})
		}
	}
	s.merge()
	return s, problems
}

// Charts are the charts of a Shelf as one of its users sees them.
type Charts struct {
	shelf *Shelf
	// pulls says that a chart that is asked for is pulled, and stays in the cache while it is.
	pulls bool
}

// ForReconciles returns the charts for reconcilers: what they ask for is pulled.
func (s *Shelf) ForReconciles() Charts { return Charts{shelf: s, pulls: true} }

// ForReviews returns the charts for webhooks, which may be asked by anyone: they find what is there, and only Fetch pulls.
func (s *Shelf) ForReviews() Charts { return Charts{shelf: s} }

// Open returns a chart that is on disk. The error is a *chart.PendingError for one that the repository lists, and a
// *chart.NotFoundError for any other.
func (c Charts) Open(ref chart.Ref) (*chart.Chart, error) {
	s := c.shelf
	s.mu.Lock()
	defer s.mu.Unlock()
	opened, err := s.bundled.Open(ref)
	if err == nil || ref.Name != PulledChart || s.options.Repository == nil {
		return opened, err
	}
	key, now := chart.VersionKey(ref.Version), s.options.Now()
	if version, held := s.cached(key); held != nil {
		if c.pulls {
			s.use(version, priorityNeeded)
		}
		return held, nil
	}
	if s.index != nil {
		if _, listed := s.index.Find(ref.Version); listed {
			return nil, &chart.PendingError{Ref: ref, Err: s.ask(key, now, c.pulls)}
		}
	}
	if s.index == nil && c.pulls && key != "" {
		// What the repository lists is not known yet, so a version that runs is not missing.
		return nil, &chart.PendingError{Ref: ref, Err: s.indexErr}
	}
	missing := &chart.NotFoundError{Ref: ref, Available: chart.Nearest(s.versions, ref.Version)}
	if key != "" && now.Sub(s.indexRead) > indexPause {
		missing.MayExist = true
		missing.AwaitsIndex = s.indexErr == nil
		s.askForIndex()
	}
	return nil, missing
}

func (s *Shelf) askForIndex() {
	select {
	case s.refresh <- struct{}{}:
	default:
	}
}

// cached returns a pulled chart with its version as the cache has it, or nil.
func (s *Shelf) cached(key string) (string, *chart.Chart) {
	for version, held := range s.cache.Charts() {
		if chart.VersionKey(version) == key {
			return version, held
		}
	}
	return "", nil
}

// use keeps a chart in the cache for a while.
func (s *Shelf) use(version string, priority int) {
	s.priorities.note(version, priority)
	_, _ = s.cache.Get(version)
}

// ask has a version pulled, unless it is on its way or failed a moment ago, and returns why the last pull failed.
func (s *Shelf) ask(key string, now time.Time, pulls bool) error {
	a := s.pulls[key]
	if a == nil {
		a = &attempt{}
	}
	if !pulls {
		return a.err
	}
	s.priorities.note(key, priorityNeeded)
	if a.optional {
		// An optional pull that failed does not make a reconcile wait for the next try.
		*a = attempt{waits: a.waits}
	}
	if a.waits || now.Before(a.next) {
		return a.err
	}
	select {
	case s.waiting <- key:
		a.waits = true
		s.pulls[key] = a
	default:
	}
	return a.err
}

// Versions returns the versions there are of a chart, ascending. As long as the index of the repository was never read it
// returns those on disk beside a *chart.IndexError.
func (c Charts) Versions(name string) ([]string, error) {
	s := c.shelf
	s.mu.Lock()
	defer s.mu.Unlock()
	if name != PulledChart || s.options.Repository == nil {
		return s.bundled.Versions(name)
	}
	if s.index == nil {
		return slices.Clone(s.versions), &chart.IndexError{Repository: s.options.Repository.String(), Err: s.indexErr}
	}
	return slices.Clone(s.versions), nil
}

// merge works out the versions of the chart that is pulled. The caller holds the lock, or is the only one.
func (s *Shelf) merge() {
	all, _ := s.bundled.Versions(PulledChart)
	all = slices.AppendSeq(all, maps.Keys(s.cache.Charts()))
	if s.index != nil {
		all = append(all, s.index.Versions()...)
	}
	s.versions = chart.SortVersions(all)
}

// OnDisk returns every chart that can be opened, the bundled ones first.
func (s *Shelf) OnDisk() []*chart.Chart {
	s.mu.Lock()
	defer s.mu.Unlock()
	var out []*chart.Chart
	for _, ref := range s.bundled.Refs() {
		if c, err := s.bundled.Open(ref); err == nil {
			out = append(out, c)
		}
	}
	return slices.AppendSeq(out, maps.Values(s.cache.Charts()))
}

// Refs names the charts of OnDisk.
func (s *Shelf) Refs() []chart.Ref {
	charts := s.OnDisk()
	refs := make([]chart.Ref, len(charts))
	for i, c := range charts {
		refs[i] = c.Ref
	}
	return refs
}

// CheckKeyring says why no chart of the repository could be used; nil when there are keys, or none are needed.
func (s *Shelf) CheckKeyring() error {
	if s.options.Repository == nil || s.options.Keyring == nil {
		return nil
	}
	_, err := s.options.Keyring.or(s.options.DefaultKeyring).keys()
	if errors.Is(err, ErrNoKeyring) && s.options.KeyAdvice != "" {
		return fmt.Errorf("%w; %s", err, s.options.KeyAdvice)
	}
	return err
}
