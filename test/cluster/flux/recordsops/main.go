// Command recordsops encrypts seeded manifests with the SOPS of kustomize-controller, edits them as a person might, and
// prints one line of JSON for each, with whether SOPS still decrypts it. Like Flux, it does not compare the checksum.
//
//	go run -C test/cluster/flux ./recordsops > internal/deploy/flux/testdata/sops.jsonl
package main

import (
	"encoding/json"
	"fmt"
	"log"
	"maps"
	"math/rand/v2"
	"slices"

	"github.com/getsops/sops/v3"
	"github.com/getsops/sops/v3/aes"
	store "github.com/getsops/sops/v3/stores/json"
)

const seeds = 60

type object = map[string]any

func main() {
	for seed := range uint64(seeds) {
		random := rand.New(rand.NewPCG(seed, 0))
		setting := []object{
			{"encrypted_regex": "^(data|list)$"}, {"encrypted_regex": "^a"}, {"unencrypted_regex": "^(kind|b_x)$"},
			{"encrypted_suffix": "_x"}, {"unencrypted_suffix": "_x"},
		}[random.IntN(5)]
		before := run(
			object{"kind": "Secret", "data": object{"a": "one", "b_x": 2}, "list": []any{object{"a": true}}},
			setting,
			sops.Tree.Encrypt,
		)
		after := must(decode(must(json.Marshal(before))))
		edit(random, after)
		decrypts := run(after, setting, sops.Tree.Decrypt) != nil
		setting["mac"] = "unchecked"
		after["sops"] = setting
		fmt.Println(string(must(json.Marshal(object{"before": before, "after": after, "decrypts": decrypts}))))
	}
}

func edit(random *rand.Rand, file object) {
	data, list := file["data"].(object), file["list"].([]any)
	fields := []object{data, data, list[0].(object)}[random.IntN(3)]
	keys := slices.Sorted(maps.Keys(fields))
	key, other := keys[random.IntN(len(keys))], []string{"ab", "c", "c_x"}[random.IntN(3)]
	switch random.IntN(6) {
	case 0:
		fields[other] = []any{"typed", 5, false, "", nil}[random.IntN(5)]
	case 1:
		fields[other] = fields[key]
	case 2:
		fields[other] = fields[key]
		delete(fields, key)
	case 3:
		text := fmt.Sprint(fields[key])
		fields[key] = text[:len(text)/2]
	case 4:
		delete(fields, key)
	case 5:
		file["list"] = []any{object{}, list[0]}
	}
}

// run returns the file after Encrypt or Decrypt, or nil if that fails.
func run(file, setting object, operation func(sops.Tree, []byte, sops.Cipher) (string, error)) object {
	text := func(key string) string { value, _ := setting[key].(string); return value }
	var format store.Store
	tree := sops.Tree{Branches: must(format.LoadPlainFile(must(json.Marshal(file)))), Metadata: sops.Metadata{
		EncryptedRegex: text("encrypted_regex"), UnencryptedRegex: text("unencrypted_regex"),
		EncryptedSuffix: text("encrypted_suffix"), UnencryptedSuffix: text("unencrypted_suffix"),
	}}
	if _, err := operation(tree, make([]byte, 32), aes.NewCipher()); err != nil {
		return nil
	}
	return must(decode(must(format.EmitPlainFile(tree.Branches))))
}

func decode(text []byte) (file object, err error) {
	err = json.Unmarshal(text, &file)
	return file, err
}

func must[T any](value T, err error) T {
	if err != nil {
		log.Fatal(err)
	}
	return value
}
