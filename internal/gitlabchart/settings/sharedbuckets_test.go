package settings

import (
	"fmt"
	"math/rand/v2"
	"regexp"
	"slices"
	"testing"
)

func TestFollowingTheAdviceGivesEachKindOfDataItsOwnBucket(t *testing.T) {
	kinds := []string{"artifacts", "lfs", "uploads", "packages", "terraformState", "dependencyProxy"}
	advisedKind := regexp.MustCompile(`in global\.appConfig\.(\w+)\.bucket`)

	for seed := range uint64(200) {
		random := rand.New(rand.NewPCG(seed, 0))
		stores := map[string]kindStore{}
		for _, kind := range kinds {
			stores[kind] = kindStore{
				isEnabled: random.IntN(4) > 0,
				secret:    []string{"east", "west"}[random.IntN(2)],
				bucket:    []string{"a", "a-b", "c/x", "c/y"}[random.IntN(4)],
			}
		}

		faults := releaseWithStores(stores).checkRule(sharedBucketRule("global.appConfig.*.bucket"))
		if want := countSharedBuckets(stores); len(faults) != want {
			t.Fatalf("seed %d: findings = %v, want %d; stores: %v", seed, faults, want, stores)
		}

		for _, fault := range faults {
			for _, match := range advisedKind.FindAllStringSubmatch(fault.Remedy, -1) {
				moved := stores[match[1]]
				moved.bucket = "new-" + match[1]
				stores[match[1]] = moved
			}
		}
		if shared := countSharedBuckets(stores); shared > 0 {
			t.Fatalf("seed %d: %d buckets are still shared after %v; stores: %v", seed, shared, faults, stores)
		}
	}
}

// kindStore is where one kind of data is stored.
type kindStore struct {
	isEnabled      bool
	secret, bucket string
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

func countSharedBuckets(stores map[string]kindStore) int {
	var seen, shared []string
	for _, store := range stores {
		if !store.isEnabled {
			continue
		}

		place := fmt.Sprint(store)
		if slices.Contains(seen, place) && !slices.Contains(shared, place) {
			shared = append(shared, place)
		}
		seen = append(seen, place)
	}
	return len(shared)
}
