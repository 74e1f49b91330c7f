package facts

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestWhatTheMetadataOfASecretTellsOfItsKeys(t *testing.T) {
	cases := map[string]struct {
		fields []string
		want   bool
	}{
		"a key that somebody set":                    {[]string{`{"f:type":{}}`, `{"f:data":{".":{},"f:password":{}}}`}, true},
		"a key that was applied as text":             {[]string{`{"f:stringData":{"f:password":{}}}`}, true},
		"another key":                                {[]string{`{"f:data":{".":{},"f:passwd":{}}}`}, false},
		"no data at all":                             {[]string{`{"f:type":{}}`}, false},
		"nothing, where no writer is listed":         {nil, true},
		"nothing, where the list was emptied":        {[]string{`{}`}, true},
		"nothing, where the list is not understood":  {[]string{`[]`}, true},
		"nothing, where the keys are not understood": {[]string{`{"f:data":[]}`}, true},
	}
	for name, c := range cases {
		t.Run(name, func(t *testing.T) {
			var fields []metav1.ManagedFieldsEntry
			for _, raw := range c.fields {
				fields = append(fields, metav1.ManagedFieldsEntry{FieldsV1: metav1.NewFieldsV1(raw)})
			}
			if got := mayHaveKey(fields, "password"); got != c.want {
				t.Errorf("got %v", got)
			}
		})
	}
}
