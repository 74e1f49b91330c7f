package sandbox

import "testing"

func TestARenderIsNotRefusedForTheMemoryOfAnEarlierOne(t *testing.T) {
	pool := poolOf(t, roleFull, Config{Workers: 1})
	for _, namespace := range []string{"first", "second", "third"} {
		if _, err := pool.Render(t.Context(), of(namespace, oneTemplate(t, configMap, nil))); err != nil {
			t.Errorf("%s: %v", namespace, err)
		}
	}
}
