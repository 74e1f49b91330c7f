package version_test

import (
	"errors"
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"

	"github.com/portcullis-operator/portcullis/api/apps/v2alpha1"
	"github.com/portcullis-operator/portcullis/internal/gitlab/version"
)

func TestWhatATypeThatFollowsReleasesChooses(t *testing.T) {
	released := []string{"9.11.3", "10.0.0", "10.2.0", "10.2.1", "10.3.0", "10.4.0", "10.10.0", "10.10.1", "10.11.0-rc.1", "latest", "11.0.0"}
	patch := func(minor string) v2alpha1.VersionSpec {
		return v2alpha1.VersionSpec{Type: v2alpha1.VersionPatch, Minor: minor}
	}
	of := func(kind v2alpha1.VersionType, major int32) v2alpha1.VersionSpec {
		return v2alpha1.VersionSpec{Type: kind, Major: major}
	}
	ran := func(v string) version.Running { return version.Running{Version: v} }
	for name, tc := range map[string]struct {
		spec    v2alpha1.VersionSpec
		running version.Running
		want    string
		wants   string // the error
	}{
		"the newest patch of a minor":               {spec: patch("10.2"), want: "10.2.1"},
		"10.1 is not 10.10":                         {spec: patch("10.1"), wants: "no chart of 10.1 found; the newest is 11.0.0"},
		"the newest of a major, no pre-release":     {spec: of(v2alpha1.VersionLatest, 10), want: "10.10.1"},
		"one behind, where a new major counts":      {spec: of(v2alpha1.VersionPrevious, 10), want: "10.10.1"},
		"two behind, where a new major counts":      {spec: of(v2alpha1.VersionOldestSupported, 10), want: "10.4.0"},
		"a major with too few minors has its first": {spec: of(v2alpha1.VersionOldestSupported, 11), want: "11.0.0"},
		"a major long past has its last":            {spec: of(v2alpha1.VersionOldestSupported, 9), want: "9.11.3"},
		"a major that is not there":                 {spec: of(v2alpha1.VersionLatest, 12), wants: "no chart of 12 found; the newest is 11.0.0"},
		"a patch for what runs":                     {spec: patch("10.2"), running: ran("10.2.0"), want: "10.2.1"},
		"what runs is ahead of its track":           {spec: of(v2alpha1.VersionOldestSupported, 10), running: ran("10.10.0"), want: "10.10.1"},
		"what runs is behind its track":             {spec: of(v2alpha1.VersionLatest, 10), running: ran("10.2.0"), want: "10.10.1"},
		"what runs is newer than any release":       {spec: patch("10.2"), running: ran("10.2.9"), want: "10.2.9"},
		"an upgrade under way keeps its target": {
			spec: of(v2alpha1.VersionLatest, 10), running: version.Running{Version: "10.3.0", Target: "10.10.0"}, want: "10.10.0"},
		"an upgrade under way follows the spec to another minor": {
			spec: patch("10.4"), running: version.Running{Version: "10.3.0", Target: "10.10.0"}, want: "10.4.0"},
		"an upgrade under way follows the spec to another major": {
			spec: of(v2alpha1.VersionLatest, 11), running: version.Running{Version: "10.3.0", Target: "10.10.0"}, want: "11.0.0"},
	} {
		t.Run(name, func(t *testing.T) {
			got, err := version.Follow(tc.spec, released, tc.running)
			if unreleased, ok := errors.AsType[*version.UnreleasedError](err); ok != (tc.wants != "") || (ok && unreleased.Error() != tc.wants) {
				t.Fatalf("got error %v, want %q", err, tc.wants)
			}
			if got != tc.want {
				t.Errorf("got %s, want %s", got, tc.want)
			}
		})
	}
}

func TestATypeThatNamesNothingToFollow(t *testing.T) {
	if _, err := version.Follow(v2alpha1.VersionSpec{Type: v2alpha1.VersionLatest}, []string{"10.0.0"}, version.Running{}); !errors.Is(err, version.ErrUnset) {
		t.Errorf("got %v", err)
	}
}

// TestFollowAgreesWithASlowModel compares with a model that looks at every release for every question, for any releases and any
// version that ran, in any order.
func TestFollowAgreesWithASlowModel(t *testing.T) {
	r := rand.New(rand.NewPCG(1, 2))
	random := func() string { return fmt.Sprintf("%d.%d.%d", 9+r.IntN(3), r.IntN(4), r.IntN(3)) }
	kinds := []v2alpha1.VersionType{v2alpha1.VersionLatest, v2alpha1.VersionPrevious, v2alpha1.VersionOldestSupported}
	for range 20_000 {
		released := make([]string, r.IntN(12))
		for i := range released {
			released[i] = random()
		}
		behind := r.IntN(3)
		spec, ran := v2alpha1.VersionSpec{Type: kinds[behind], Major: int32(9 + r.IntN(3))}, random()
		want := modelOfFollow(released, behind, int(spec.Major), ran)
		if got, _ := version.Follow(spec, released, version.Running{Version: ran}); got != want {
			t.Fatalf("%s %d of %v where %s ran: got %q, want %q", spec.Type, spec.Major, released, ran, got, want)
		}
	}
}

// modelOfFollow counts, for each release of the major, the distinct minors after its own.
func modelOfFollow(released []string, behind, major int, ran string) string {
	minor := func(v string) string { return v[:strings.LastIndex(v, ".")] }
	best, newest := "", ""
	for _, candidate := range released {
		if !strings.HasPrefix(candidate, fmt.Sprintf("%d.", major)) {
			continue
		}
		later := map[string]bool{}
		for _, other := range released {
			if minor(older(other, candidate)) != minor(other) {
				later[minor(other)] = true
			}
		}
		if len(later) >= behind {
			best = newer(best, candidate)
		}
		if newest == "" || minor(candidate) == minor(newest) && older(newest, candidate) == newest || minor(candidate) != minor(newest) && older(candidate, newest) == candidate {
			newest = candidate // the newest patch of the first minor
		}
	}
	if best == "" {
		best = newest
	}
	if best == "" || older(best, ran) == ran {
		return best
	}
	for _, other := range released {
		if minor(other) == minor(ran) {
			ran = newer(ran, other)
		}
	}
	return ran
}

func key(v string) string {
	var a, b, c int
	_, _ = fmt.Sscanf(v, "%d.%d.%d", &a, &b, &c)
	return fmt.Sprintf("%03d%03d%03d", a, b, c)
}

func older(a, b string) string {
	if key(b) < key(a) {
		return b
	}
	return a
}

func newer(a, b string) string {
	if key(b) > key(a) {
		return b
	}
	return a
}
