package settings

import (
	"math/rand/v2"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestFollowingTheAdviceSeparatesTheKindsOfDataAndKeepsTheirKeys(t *testing.T) {
	kinds := []string{"artifacts", "lfs", "uploads", "packages", "terraformState", "dependencyProxy"}
	advisedKind := regexp.MustCompile(`in global\.appConfig\.(\w+)\.bucket(?: \(keep the prefix (\S+)\))?`)
	names := []string{"a", "a/", "a-b", "a/x", "a/x/deep", "a/y", "c/x", "c/y"}

	for seed := range uint64(500) {
		random := rand.New(rand.NewPCG(seed, 0))
		stores := map[string]kindStore{}
		for _, kind := range kinds {
			stores[kind] = kindStore{
				isEnabled: random.IntN(4) > 0,
				secret:    []string{"east", "west"}[random.IntN(2)],
				bucket:    names[random.IntN(len(names))],
			}
		}

		faults := releaseWithStores(stores).checkRule(sharedBucketRule("global.appConfig.*.bucket"))
		if want := len(findSharedFolders(stores)); len(faults) != want {
			t.Fatalf("seed %d: findings = %v, want %d; stores: %v", seed, faults, want, stores)
		}

		for _, fault := range faults {
			reported := stores[strings.Split(fault.Field, ".")[3]]
			if !slices.Contains(findSharedFolders(stores), reported.folder()) {
				t.Fatalf("seed %d: %v is not at an outermost name; stores: %v", seed, fault, stores)
			}

			for _, match := range advisedKind.FindAllStringSubmatch(fault.Remedy, -1) {
				kind, prefix := match[1], match[2]
				moved := stores[kind]
				moved.bucket = "new-" + kind + prefix
				if moved.keyPrefix() != stores[kind].keyPrefix() {
					t.Fatalf("seed %d: %q changes the keys of %s; stores: %v", seed, fault.Remedy, kind, stores)
				}
				stores[kind] = moved
			}
		}
		if shared := findSharedFolders(stores); len(shared) > 0 {
			t.Fatalf("seed %d: %q are still shared after %v; stores: %v", seed, shared, faults, stores)
		}
	}
}

// kindStore is where one kind of data is stored.
type kindStore struct {
	isEnabled      bool
	secret, bucket string
}

// folder returns the place of the data, such as "east:a/x/".
func (s kindStore) folder() string {
	return s.secret + ":" + strings.TrimSuffix(s.bucket, "/") + "/"
}

// keyPrefix returns the start of the keys of the data, such as "x/".
func (s kindStore) keyPrefix() string {
	_, prefix, _ := strings.Cut(s.folder(), "/")
	return prefix
}

func releaseWithStores(stores map[string]kindStore) Release {
	appConfig := map[string]any{}
	for kind, store := range stores {
		appConfig[kind] = map[string]any{
			"enabled":    store.isEnabled,
			"bucket":     store.bucket,
			"connection": map[string]any{"secret": store.secret},
		}
	}
	return New(asUserValues(map[string]any{"global": map[string]any{"appConfig": appConfig}}), nil)
}

// findSharedFolders returns the outermost folders that hold several kinds of data.
func findSharedFolders(stores map[string]kindStore) []string {
	var folders []string
	for _, store := range stores {
		if store.isEnabled {
			folders = append(folders, store.folder())
		}
	}
	slices.Sort(folders) // The content of a folder now follows the folder.

	var shared []string
	outermost := "none"
	for _, folder := range folders {
		if strings.HasPrefix(folder, outermost) {
			shared = append(shared, outermost)
		} else {
			outermost = folder
		}
	}
	return slices.Compact(shared)
}
