package build

import (
	"fmt"
	"math/rand/v2"
	"reflect"
	"strings"
	"testing"

	jsonnumbers "k8s.io/apimachinery/pkg/util/json"

	"github.com/portcullis-operator/portcullis/internal/values"
)

func TestDirectConversionAgreesWithKubectlAndKustomize(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	odd := strings.Split(`,~,null,Null,yes,"yes",N,Off,true,True,0,-0,+1,-7,017,0o17,08,0x1f,0b1,1_000,1.0,1e3,.5,.inf,1:30,9223372036854775808,2001-01-01,`+
		`"1",'',<<,"<<",=,!!str 1,!!int "1",!x y,*a ,[],{},[~],{k: },{k: 1},"\0",é,a b,|`+"\n      a\n       b,>\n      a\n\n       b,>-\n      a\n      b", ",")
	converted := 0
	for range 5000 {
		words := make([]any, 9)
		for i := range words {
			if words[i] = fmt.Sprint("w", random.IntN(9)); random.IntN(6) == 0 {
				words[i] = odd[random.IntN(len(odd))]
			}
		}
		f := &file{text: fmt.Appendf(nil, "apiVersion: &a v1\nkind: K\nmetadata:\n  name: %s\n  annotations:\n    a: %s\n"+
			"spec:\n  %s: %s\n  %s:\n  - %s\n  - {%s: %s, l: [%s]}\n", words...)}
		roots, err := parse(f.text)
		if err != nil {
			continue
		}
		if got := directObject(roots[0]); got != nil {
			var want map[string]any
			if data, err := values.YAMLToJSON(f.text); err != nil || jsonnumbers.Unmarshal(data, &want) != nil || !reflect.DeepEqual(got, want) {
				t.Fatalf("%s\ngot %#v, kubectl reads %#v (%v)", f.text, got, want, err)
			}
		}
		if got := directResource(roots[0]); got != nil {
			converted++
			if want, ok := f.readByKustomize(roots); !ok || !reflect.DeepEqual(got, want[0]) {
				t.Fatalf("%s\ngot %#v, Kustomize reads %#v", f.text, got, want)
			}
		}
	}
	if converted < 1000 {
		t.Errorf("only %d documents were converted directly", converted)
	}
}
