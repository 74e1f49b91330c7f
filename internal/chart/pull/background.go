package pull

import (
	"context"
	"fmt"
	"os"
	"strconv"
	"sync"
	"time"

	logf "sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

const (
	// lookInterval is how often the folder and the cache are looked at.
	lookInterval = 5 * time.Second
	// pullsAtOnce is how many charts are downloaded at the same time for reconciles, and how many optional ones.
	pullsAtOnce = 2
)

// Start keeps the Shelf up to date until ctx ends: it looks at the folder, reads the index, pulls what was asked for and
// prunes the cache.
func (s *Shelf) Start(ctx context.Context) error {
	var running sync.WaitGroup
	defer running.Wait()
	ticker := time.NewTicker(lookInterval)
	defer ticker.Stop()
	if s.options.Repository != nil {
		running.Go(func() { s.followIndex(ctx) })
		for range pullsAtOnce {
			running.Go(func() { s.pullFrom(ctx, s.waiting) })
			running.Go(func() { s.pullFrom(ctx, s.optional) })
		}
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			s.look(ctx)
		}
	}
}

// NeedLeaderElection says that every replica has charts: all of them serve webhooks.
func (*Shelf) NeedLeaderElection() bool { return false }

// look notices what changed on disk.
func (s *Shelf) look(ctx context.Context) {
	changed := s.lookAtFolder(ctx)
	keyring := s.stateOfKeys()
	s.mu.Lock()
	now, ttl := s.options.Now(), s.options.CacheTTL
	if s.cache.Prune(func(_ string, used time.Time) bool { return ttl > 0 && now.Sub(used) >= ttl }) {
		s.merge()
		changed = true
	}
	if keyring != s.keyringState {
		// What failed for the want of a key may be pulled now.
		s.keyringState = keyring
		for _, a := range s.pulls {
			a.next = time.Time{}
		}
		changed = true
	}
	s.mu.Unlock()
	if changed {
		s.tell()
	}
}

// lookAtFolder opens the bundled charts again when they changed and then stayed as they are for one look: an archive that
// is being copied is not complete. A folder that cannot be read is a fault of the moment, and changes nothing.
func (s *Shelf) lookAtFolder(ctx context.Context) bool {
	listing, err := listingOf(s.options.Folder)
	if err != nil || listing == s.listing {
		return false
	}
	if listing != s.unsettled {
		s.unsettled = listing
		return false
	}
	opened, problems := chart.OpenCatalogue(s.options.Folder, chart.DefaultLimits())
	log := logf.FromContext(ctx).WithName("charts")
	for _, p := range problems {
		log.Info("a chart cannot be used", "entry", p.Entry, "problem", p.Sentence)
	}
	log.Info("the folder of charts changed", "charts", fmt.Sprint(opened.Refs()))
	s.mu.Lock()
	defer s.mu.Unlock()
	s.listing, s.bundled = listing, opened
	s.merge()
	return true
}

// stateOfKeys changes with the content of the keyring.
func (s *Shelf) stateOfKeys() string {
	if s.options.Keyring == nil {
		return ""
	}
	info, err := os.Stat(string(s.options.Keyring.or(s.options.DefaultKeyring)))
	if err != nil {
		return ""
	}
	return strconv.FormatInt(info.Size(), 10) + "/" + info.ModTime().String()
}

func (s *Shelf) tell() {
	if s.options.Changed != nil {
		s.options.Changed()
	}
}

// followIndex reads the index when it is old, and when a version is asked for that it does not list.
func (s *Shelf) followIndex(ctx context.Context) {
	ticker := time.NewTicker(lookInterval)
	defer ticker.Stop()
	asked := false
	for {
		if s.indexDue(asked) {
			s.readIndex(ctx)
			asked = false
		}
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
		case <-s.refresh:
			asked = true
		}
	}
}

func (s *Shelf) indexDue(asked bool) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	now := s.options.Now()
	if asked || s.indexErr != nil {
		return now.Sub(s.indexTried) >= indexPause
	}
	return now.Sub(s.indexTried) >= indexLife
}

func (s *Shelf) readIndex(ctx context.Context) {
	s.mu.Lock()
	last := s.index
	s.mu.Unlock()
	index, err := s.options.Repository.Index(ctx, PulledChart, last)
	if ctx.Err() != nil {
		return
	}
	s.mu.Lock()
	now, known := s.options.Now(), s.indexErr
	s.indexTried, s.indexErr = now, err
	if err == nil {
		s.index, s.indexRead = index, now
		s.merge()
	}
	s.announceProgress()
	s.mu.Unlock()
	if err != nil && (known == nil || known.Error() != err.Error()) {
		logf.FromContext(ctx).WithName("charts").Info("the index of the repository cannot be read",
			"repository", s.options.Repository.String(), "cause", err.Error())
	}
	if err == nil && index != last {
		s.tell()
	}
}

func (s *Shelf) pullFrom(ctx context.Context, queue <-chan string) {
	for {
		select {
		case <-ctx.Done():
			return
		case key := <-queue:
			s.pull(ctx, key)
		}
	}
}

// pull brings one version into the cache, or notes why it could not.
func (s *Shelf) pull(ctx context.Context, key string) {
	s.mu.Lock()
	entry, listed := s.index.Find(key)
	s.mu.Unlock()
	err := ErrMissing
	if listed {
		err = s.download(ctx, entry)
	}
	if ctx.Err() != nil {
		return
	}
	s.mu.Lock()
	if err != nil {
		*s.pulls[key] = attempt{err: err, next: s.options.Now().Add(pullPause), optional: s.pulls[key].optional}
	} else {
		delete(s.pulls, key)
		s.merge()
	}
	s.announceProgress()
	s.mu.Unlock()
	log := logf.FromContext(ctx).WithName("charts").WithValues("chart", entry.Ref.String())
	if err != nil {
		log.Info("the chart cannot be pulled", "cause", err.Error())
		return
	}
	log.Info("the chart was pulled")
	s.tell()
}

func (s *Shelf) download(ctx context.Context, entry Entry) error {
	var signature []byte
	if s.options.Keyring != nil {
		// Without a key or a signature no archive is worth its download.
		if err := s.CheckKeyring(); err != nil {
			return err
		}
		var err error
		if signature, err = s.options.Repository.Provenance(ctx, entry); err != nil {
			return err
		}
	}
	packed, err := s.options.Repository.Archive(ctx, entry)
	if err != nil {
		return err
	}
	_, err = s.cache.Put(entry.Ref.Version, packed, signature)
	return err
}
