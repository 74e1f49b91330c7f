package reads

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"testing"
)

func TestAStoredTreeIsRestoredWhole(t *testing.T) {
	type testCase struct {
		name string
		tree *Tree
	}
	tests := []testCase{
		{name: "the zero tree", tree: &Tree{}},
		{name: "an empty root", tree: &Tree{root: &read{}}},
		{name: "the tree of a chart", tree: Of(chartWith("{{ toYaml .Values.a.b }}"))},
	}
	for seed := range uint64(200) {
		tests = append(tests, testCase{name: fmt.Sprintf("seed %d", seed), tree: randomTree(seed)})
	}

	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			encoded, err := tt.tree.MarshalBinary()
			if err != nil {
				t.Fatalf("MarshalBinary() error = %v", err)
			}

			restored := &Tree{}
			if err := restored.UnmarshalBinary(encoded); err != nil {
				t.Fatalf("UnmarshalBinary() error = %v", err)
			}
			if !reflect.DeepEqual(tt.tree, restored) {
				t.Errorf("restored %+v with root %+v, want %+v with root %+v",
					restored, restored.root, tt.tree, tt.tree.root)
			}

			if err := restored.UnmarshalBinary(encoded[:len(encoded)-1]); err == nil {
				t.Error("UnmarshalBinary() without the last byte succeeded, want an error")
			}
		})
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

// randomTree has shared nodes, cycles, and keys that are not valid UTF-8.
func randomTree(seed uint64) *Tree {
	random := rand.New(rand.NewPCG(seed, 0))
	coin := func() bool { return random.IntN(2) == 0 }

	nodes := make([]*read, 1+random.IntN(20))
	for i := range nodes {
		nodes[i] = &read{
			reachedBy: chartSet(random.Uint64()), wholeBy: chartSet(random.Uint64()),
			typed: coin(), tested: coin(), numeric: coin(), inSubchart: coin(), reparsed: coin(), refused: coin(),
			computed: coin(),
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
	return &Tree{root: nodes[0], optionalCharts: [][]string{{"db", "metrics"}}}
}
