package sandbox

import "testing"

// A process may run out of memory because of what earlier renders left behind, which is not the request's fault.
func TestARenderIsRetriedWhenAReusedProcessRunsOutOfMemory(t *testing.T) {
	// Each process with roleFull answers one request, and dies with "cannot allocate memory" at the next.
	pool := poolOf(t, roleFull, Config{Workers: 1})
	request := oneTemplate(t, configMap, nil)

	for _, namespace := range []string{"first", "second", "third"} {
		requestInNamespace := of(namespace, request)

		_, err := pool.Render(t.Context(), requestInNamespace)
		if err != nil {
			t.Errorf("Render() in the %s namespace: error = %v, want a fresh process to answer", namespace, err)
		}
	}
}
