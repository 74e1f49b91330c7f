package reads

import (
	"math/rand/v2"
	"reflect"
	"testing"
)

// randomTree has shared nodes, cycles, and keys that are not valid UTF-8.
func randomTree(seed uint64) *Tree {
	random := rand.New(rand.NewPCG(seed, 0))
	coin := func() bool { return random.IntN(2) == 0 }

	nodes := make([]*read, 1+random.IntN(20))
	for i := range nodes {
		nodes[i] = &read{
			reachedBy: chartSet(random.Uint64()), wholeBy: chartSet(random.Uint64()),
			typed: coin(), tested: coin(), numeric: coin(), inSubchart: coin(), reparsed: coin(),
		}
	}

	anyNode := func() *read { return nodes[random.IntN(len(nodes))] }
	for _, node := range nodes {
		if coin() {
			node.each = anyNode()
		}
		if coin() {
			node.keys = map[string]*read{"image": anyNode(), "": anyNode(), "\xff": anyNode()}
		}
	}
	return &Tree{root: nodes[0], words: map[string]bool{"Values": true}, optionalCharts: [][]string{{"db", "metrics"}}}
}

func TestAStoredTreeIsRestoredWhole(t *testing.T) {
	trees := []*Tree{{}, {root: &read{}, words: map[string]bool{}}, Of(chartWith("{{ toYaml .Values.a.b }}"))}
	for seed := range uint64(200) {
		trees = append(trees, randomTree(seed))
	}

	for i, tree := range trees {
		encoded, err := tree.MarshalBinary()
		if err != nil {
			t.Fatal(err)
		}

		restored := &Tree{}
		if err := restored.UnmarshalBinary(encoded); err != nil {
			t.Fatal(err)
		}
		if !reflect.DeepEqual(tree, restored) {
			t.Errorf("tree %d has changed", i)
		}
		if restored.UnmarshalBinary(encoded[:len(encoded)-1]) == nil {
			t.Errorf("tree %d is accepted without its last byte", i)
		}
	}
}

func TestEveryFieldIsStored(t *testing.T) {
	if reflect.TypeFor[read]().NumField() != reflect.TypeFor[storedRead]().NumField() {
		t.Error("add the new field of read to storedRead and to randomTree")
	}

	const listOfNodes = 1
	if reflect.TypeFor[Tree]().NumField()+listOfNodes != reflect.TypeFor[storedTree]().NumField() {
		t.Error("add the new field of Tree to storedTree and to randomTree")
	}
}
