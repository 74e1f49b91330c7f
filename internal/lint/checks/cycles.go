package checks

// components maps each node of a directed graph to the number of its strongly connected component, starting at 1.
// Two nodes have the same number if each can be reached from the other, which is how dependency cycles are found.
type components[N comparable] map[N]int

// findComponents computes the components of a graph with Tarjan's algorithm.
func findComponents[N comparable](nodes []N, successors func(N) []N) components[N] {
	search := componentSearch[N]{successors: successors, visitOrder: map[N]int{}, result: components[N]{}}
	for _, node := range nodes {
		if search.visitOrder[node] == 0 {
			search.visit(node)
		}
	}

	return search.result
}

// isEdgeOnCycle reports whether an existing edge of the graph is part of a cycle.
func (c components[N]) isEdgeOnCycle(from, to N) bool {
	return c[from] != 0 && c[from] == c[to]
}

// componentSearch is the state of the depth-first search in findComponents.
type componentSearch[N comparable] struct {
	successors func(N) []N
	// visitOrder numbers the visited nodes, starting at 1.
	visitOrder map[N]int
	// stack holds the visited nodes that have no component yet.
	stack  []N
	result components[N]
}

// visit searches the graph below a node. It returns the lowest visit number on the stack that the search reaches.
func (s *componentSearch[N]) visit(node N) int {
	number := len(s.visitOrder) + 1
	s.visitOrder[node] = number

	stackIndex := len(s.stack)
	s.stack = append(s.stack, node)

	lowest := number
	for _, successor := range s.successors(node) {
		if s.visitOrder[successor] == 0 {
			lowest = min(lowest, s.visit(successor))
		} else if s.result[successor] == 0 { // The successor is still on the stack.
			lowest = min(lowest, s.visitOrder[successor])
		}
	}

	// If no edge leads back to an earlier node, this node and those above it on the stack form a component.
	if lowest == number {
		for _, member := range s.stack[stackIndex:] {
			s.result[member] = number
		}
		s.stack = s.stack[:stackIndex]
	}

	return lowest
}
