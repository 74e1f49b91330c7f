package pull

import (
	"context"
	"errors"
	"io/fs"
	"net/http"
	"os"
	"path/filepath"
	"sync"
	"testing"
	"testing/fstest"
	"time"

	"github.com/google/go-cmp/cmp"

	"github.com/portcullis-operator/portcullis/internal/chart"
)

// clock is a clock that a test sets.
type clock struct {
	mu  sync.Mutex
	now time.Time
}

func (c *clock) Now() time.Time {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.now
}

func (c *clock) pass(d time.Duration) {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.now = c.now.Add(d)
}

func gitlab(version string) chart.Ref { return chart.Ref{Name: PulledChart, Version: version} }

// shelf is a Shelf over a server, with nothing bundled and its index read.
func shelf(t *testing.T, s *server, change func(*Options)) (*Shelf, *clock) {
	t.Helper()
	c := &clock{now: time.Unix(1e9, 0)}
	options := Options{
		Folder: fstest.MapFS{}, Repository: s.repository(t), CacheFolder: filepath.Join(t.TempDir(), "cache"), CacheTTL: 30 * time.Minute,
		Keyring: keyring(t, s.key), Now: c.Now,
	}
	if change != nil {
		change(&options)
	}
	made, problems := NewShelf(options)
	if len(problems) > 0 {
		t.Fatal(problems)
	}
	made.readIndex(t.Context())
	return made, c
}

// pending asks for a chart that must not be there yet, and returns why.
func pending(t *testing.T, charts Charts, version string) error {
	t.Helper()
	_, err := charts.Open(gitlab(version))
	waits, ok := errors.AsType[*chart.PendingError](err)
	if !ok {
		t.Fatalf("chart %s is not pending: %v", version, err)
	}
	return waits.Err
}

// pullNext does what a worker does, once, and fails when there is nothing to do.
func pullNext(t *testing.T, s *Shelf) {
	t.Helper()
	select {
	case key := <-s.waiting:
		s.pull(t.Context(), key)
	default:
		t.Fatal("no pull is waiting")
	}
}

func TestAChartIsPulledOnceForAllWhoAsk(t *testing.T) {
	server := serve(t, "10.4.1", "10.5.0")
	s, _ := shelf(t, server, nil)
	if err := pending(t, s.ForReviews(), "10.5.0"); err != nil || len(s.waiting) != 0 {
		t.Errorf("a review starts a pull: %v", err)
	}
	var askers sync.WaitGroup
	for range 50 {
		askers.Go(func() { _, _ = s.ForReconciles().Open(gitlab("v10.5.0")) })
	}
	askers.Wait()
	pullNext(t, s)
	if len(s.waiting) != 0 || server.requests()["/charts/gitlab-10.5.0.tgz"] != 1 {
		t.Errorf("%d more pulls wait, and the requests were %v", len(s.waiting), server.requests())
	}
	for _, charts := range []Charts{s.ForReviews(), s.ForReconciles()} {
		if opened, err := charts.Open(gitlab("10.5.0")); err != nil || opened.Ref != gitlab("10.5.0") {
			t.Errorf("the chart is not there: %v", err)
		}
	}
	if versions, err := s.ForReviews().Versions(PulledChart); err != nil || !cmp.Equal(versions, []string{"10.4.1", "10.5.0"}) {
		t.Errorf("the versions are %v: %v", versions, err)
	}
}

func TestAFailedPullIsTriedAgainAfterTenMinutes(t *testing.T) {
	server := serve(t, "10.5.0")
	s, clock := shelf(t, server, nil)
	server.handle = func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusBadGateway)
		return true
	}
	_ = pending(t, s.ForReconciles(), "10.5.0")
	pullNext(t, s)
	clock.pass(pullPause - time.Second)
	if err := pending(t, s.ForReconciles(), "10.5.0"); err == nil || len(s.waiting) != 0 {
		t.Errorf("%d pulls wait before their time, and the failure is %v", len(s.waiting), err)
	}
	server.handle = nil
	clock.pass(time.Second)
	if err := pending(t, s.ForReconciles(), "10.5.0"); err == nil {
		t.Error("the failure is forgotten before another pull ended")
	}
	pullNext(t, s)
	if _, err := s.ForReconciles().Open(gitlab("10.5.0")); err != nil {
		t.Error(err)
	}
}

func TestAnUnsignedChartIsNotEvenDownloaded(t *testing.T) {
	server := serve(t, "10.5.0")
	delete(server.files, "/charts/gitlab-10.5.0.tgz.prov")
	s, _ := shelf(t, server, nil)
	_ = pending(t, s.ForReconciles(), "10.5.0")
	pullNext(t, s)
	if err := pending(t, s.ForReconciles(), "10.5.0"); !errors.Is(err, ErrUnsigned) || server.requests()["/charts/gitlab-10.5.0.tgz"] != 0 {
		t.Errorf("got %v after the requests %v", err, server.requests())
	}
}

func TestANewKeyIsTrustedAtOnce(t *testing.T) {
	server := serve(t, "10.5.0")
	keys := keyring(t, newKey(t))
	s, _ := shelf(t, server, func(o *Options) { o.Keyring = keys })
	_ = pending(t, s.ForReconciles(), "10.5.0")
	pullNext(t, s)
	if err := pending(t, s.ForReconciles(), "10.5.0"); !errors.Is(err, ErrUntrusted) {
		t.Errorf("a chart with another signature: %v", err)
	}
	trust(t, keys, newKey(t), server.key)
	s.look(t.Context())
	_ = pending(t, s.ForReconciles(), "10.5.0")
	pullNext(t, s)
	if _, err := s.ForReconciles().Open(gitlab("10.5.0")); err != nil {
		t.Error(err)
	}
	must(t, os.Remove(string(*keys)))
	if err := s.CheckKeyring(); !errors.Is(err, ErrNoKeyring) {
		t.Errorf("a keyring that went is not missed: %v", err)
	}
}

func TestTheCacheOutlivesARestartAndIsCheckedAgain(t *testing.T) {
	server := serve(t, "10.4.1", "10.5.0")
	first, _ := shelf(t, server, nil)
	for _, version := range []string{"10.4.1", "10.5.0"} {
		_ = pending(t, first.ForReconciles(), version)
		pullNext(t, first)
	}
	folder := first.options.CacheFolder
	changed, _ := packed(t, server.key, "10.5.0", "with something in it")
	must(t, os.WriteFile(filepath.Join(folder, "gitlab-10.5.0.tgz"), changed, 0o600))
	must(t, os.Mkdir(filepath.Join(folder, unfinished+"1"), 0o700))
	must(t, os.Chtimes(filepath.Join(folder, unfinished+"1"), time.Time{}, first.options.Now().Add(-time.Hour)))

	second, problems := NewShelf(first.options)
	if len(problems) != 1 || problems[0].Entry != "gitlab-10.5.0.tgz" || !errors.Is(&problems[0], ErrAltered) {
		t.Errorf("the altered chart is not reported: %v", problems)
	}
	if _, err := second.ForReconciles().Open(gitlab("10.4.1")); err != nil {
		t.Errorf("a chart of the cache is not used: %v", err)
	}
	if entries, err := os.ReadDir(folder); err != nil || len(entries) != 2 {
		t.Errorf("the folder has %v: %v", entries, err)
	}
	second.readIndex(t.Context())
	_ = pending(t, second.ForReconciles(), "10.5.0")
	pullNext(t, second)
	if _, err := second.ForReconciles().Open(gitlab("10.5.0")); err != nil {
		t.Error(err)
	}
}

func TestUnusedChartsLeaveTheCache(t *testing.T) {
	server := serve(t, "10.4.1", "10.5.0")
	s, clock := shelf(t, server, nil)
	for _, version := range []string{"10.4.1", "10.5.0"} {
		_ = pending(t, s.ForReconciles(), version)
		pullNext(t, s)
	}
	clock.pass(20 * time.Minute)
	_, _ = s.ForReconciles().Open(gitlab("10.5.0"))
	_, _ = s.ForReviews().Open(gitlab("10.4.1"))
	clock.pass(20 * time.Minute)
	s.look(t.Context())
	if err := pending(t, s.ForReviews(), "10.4.1"); err != nil {
		t.Error(err)
	}
	if _, err := s.ForReviews().Open(gitlab("10.5.0")); err != nil {
		t.Errorf("a chart that is in use went: %v", err)
	}
	if _, err := os.Stat(filepath.Join(s.options.CacheFolder, "gitlab-10.4.1.tgz")); !errors.Is(err, fs.ErrNotExist) {
		t.Errorf("its archive is still there: %v", err)
	}
}

func TestWhatTheRepositoryDoesNotList(t *testing.T) {
	server := serve(t, "10.4.1")
	s, clock := shelf(t, server, nil)
	missing := func() *chart.NotFoundError {
		t.Helper()
		_, err := s.ForReconciles().Open(gitlab("10.5.0"))
		found, ok := errors.AsType[*chart.NotFoundError](err)
		if !ok || !cmp.Equal(found.Available, []string{"10.4.1"}) {
			t.Fatalf("got %v", err)
		}
		return found
	}
	if missing().MayExist || len(s.refresh) != 0 {
		t.Error("an index that was just read is doubted")
	}
	clock.pass(indexPause + time.Second)
	if !missing().MayExist || !missing().AwaitsIndex || len(s.refresh) != 1 || !s.indexDue(true) || s.indexDue(false) {
		t.Error("an index that is older is not read again")
	}
	clock.pass(indexLife)
	if !s.indexDue(false) {
		t.Error("an old index is not read again by itself")
	}
	server.publish(t, "10.5.0")
	s.readIndex(t.Context())
	_ = pending(t, s.ForReviews(), "10.5.0")

	_, err := s.ForReconciles().Open(chart.Ref{Name: "orbit", Version: "4.0.0"})
	if found, ok := errors.AsType[*chart.NotFoundError](err); !ok || found.MayExist {
		t.Errorf("a chart that is only bundled: %v", err)
	}
}

func TestAnIndexThatCannotBeReadIsSaid(t *testing.T) {
	server := serve(t)
	server.handle = func(w http.ResponseWriter, _ *http.Request) bool {
		w.WriteHeader(http.StatusForbidden)
		return true
	}
	archive, _ := packed(t, server.key, "10.3.0", "")
	s, clock := shelf(t, server, func(o *Options) { o.Folder = fstest.MapFS{"a.tgz": {Data: archive}} })
	versions, err := s.ForReviews().Versions(PulledChart)
	unread, ok := errors.AsType[*chart.IndexError](err)
	if !ok || unread.Err == nil || unread.Repository != server.URL+"/charts/" || !cmp.Equal(versions, []string{"10.3.0"}) {
		t.Errorf("versions %v: %v", versions, err)
	}
	if err := pending(t, s.ForReconciles(), "10.4.1"); err == nil {
		t.Error("a reconcile is not told why the chart does not come")
	}
	_, err = s.ForReviews().Open(gitlab("10.4.1"))
	if missing, ok := errors.AsType[*chart.NotFoundError](err); !ok || !missing.MayExist || missing.AwaitsIndex {
		t.Errorf("a review is told that there is no such chart: %v", err)
	}
	if _, err := s.ForReviews().Versions("siphon"); err != nil {
		t.Errorf("a chart that is only bundled: %v", err)
	}
	if clock.pass(indexPause); !s.indexDue(false) {
		t.Error("it is not read again")
	}
	server.handle = nil
	server.publish(t, "10.4.1")
	s.readIndex(t.Context())
	if versions, err = s.ForReviews().Versions(PulledChart); err != nil || !cmp.Equal(versions, []string{"10.3.0", "10.4.1"}) {
		t.Errorf("versions %v: %v", versions, err)
	}
}

func TestChartsOfTheFolderComeAndGo(t *testing.T) {
	folder, key, changes := t.TempDir(), newKey(t), 0
	write := func(version string) {
		archive, _ := packed(t, key, version, "")
		must(t, os.WriteFile(filepath.Join(folder, version+".tgz"), archive, 0o600))
	}
	write("10.4.1")
	s, _ := NewShelf(Options{Folder: os.DirFS(folder), Changed: func() { changes++ }, Now: time.Now})
	expect := func(step string, looks int, want ...string) {
		t.Helper()
		for range looks {
			s.look(t.Context())
		}
		if got, err := s.ForReviews().Versions(PulledChart); err != nil || !cmp.Equal(got, want) {
			t.Errorf("%s: the versions are %v: %v", step, got, err)
		}
	}
	write("10.5.0")
	expect("an archive that may still be written waits", 1, "10.4.1")
	expect("then it is used", 1, "10.4.1", "10.5.0")
	must(t, os.Remove(filepath.Join(folder, "10.4.1.tgz")))
	expect("one that went is gone", 2, "10.5.0")

	unpacked := filepath.Join(folder, "unpacked")
	must(t, os.Mkdir(unpacked, 0o700))
	must(t, os.WriteFile(filepath.Join(unpacked, "Chart.yaml"), []byte("apiVersion: v2\nname: gitlab\nversion: 10.6.0\n"), 0o600))
	expect("an unpacked chart is used", 2, "10.5.0", "10.6.0")
	must(t, os.WriteFile(filepath.Join(unpacked, "Chart.yaml"), []byte("apiVersion: v2\nname: gitlab\nversion: 10.6.10\n"), 0o600))
	expect("a change in it is noticed", 2, "10.5.0", "10.6.10")
	expect("nothing changes by itself", 2, "10.5.0", "10.6.10")
	if changes != 4 || len(s.OnDisk()) != 2 {
		t.Errorf("%d changes were told of, and %d charts are there", changes, len(s.OnDisk()))
	}
	must(t, os.RemoveAll(folder))
	expect("a folder that cannot be read changes nothing", 2, "10.5.0", "10.6.10")
}

func TestTheShelfWorksByItself(t *testing.T) {
	server := serve(t, "10.5.0")
	changed := make(chan struct{}, 10)
	s, problems := NewShelf(Options{
		Folder: fstest.MapFS{}, Repository: server.repository(t), CacheFolder: t.TempDir(), Now: time.Now, Changed: func() { changed <- struct{}{} },
	})
	if len(problems) > 0 || s.NeedLeaderElection() {
		t.Fatal("a replica that does not lead has no charts", problems)
	}
	ctx, stop := context.WithCancel(t.Context())
	ended := make(chan error)
	go func() { ended <- s.Start(ctx) }()
	<-changed // The index is read.
	_ = pending(t, s.ForReconciles(), "10.5.0")
	<-changed // The chart is there, and needs no signature without a keyring.
	if _, err := s.ForReviews().Open(gitlab("10.5.0")); err != nil {
		t.Error(err)
	}
	stop()
	if err := <-ended; err != nil {
		t.Error(err)
	}
}
