package checks

// cycles numbers the strongly connected components of a graph, from 1.
type cycles[N comparable] map[N]int

// joins reports whether an edge between two nodes lies on a cycle.
func (c cycles[N]) joins(from, to N) bool { return c[from] != 0 && c[from] == c[to] }

// cyclesOf is Tarjan's algorithm.
func cyclesOf[N comparable](nodes []N, next func(N) []N) cycles[N] {
	out := cycles[N]{}
	visited := map[N]int{}
	var open []N
	var visit func(n N) int
	visit = func(n N) int {
		number := len(visited) + 1
		depth := len(open)
		visited[n], open = number, append(open, n)
		lowest := number
		for _, to := range next(n) {
			if visited[to] == 0 {
				lowest = min(lowest, visit(to))
			} else if out[to] == 0 {
				lowest = min(lowest, visited[to])
			}
		}

		if lowest == number {
			for _, member := range open[depth:] {
				out[member] = number
			}
			open = open[:depth]
		}

		return lowest
	}
	for _, n := range nodes {
		if visited[n] == 0 {
			visit(n)
		}
	}

	return out
}
