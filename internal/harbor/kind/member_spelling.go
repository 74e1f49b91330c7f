package kind

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// findOtherSpelling finds the membership of a person whose name Harbor has in another case.
func (m members) findOtherSpelling(ctx context.Context, want memberBody) (string, memberBody, error) {
	name, err := m.spelling(ctx, want)
	if err != nil {
		return "", memberBody{}, err
	}
	if name == want.username {
		return "", memberBody{}, harborclient.Missing(m.at)
	}
	want.username = name
	return m.part.Find(ctx, "", want)
}

// spelling returns the name of a person as Harbor has it. It stays as it is unless exactly one
// account has it in any case: local ones may differ by case alone.
func (m members) spelling(ctx context.Context, want memberBody) (string, error) {
	names, err := m.search(ctx, want.username)
	if err != nil || slices.Contains(names, want.username) {
		return want.username, err
	}
	if names, err = m.namesInAnyCase(ctx, want); err != nil {
		return "", err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return !strings.EqualFold(name, want.username) })
	slices.Sort(names)
	if len(slices.Compact(names)) != 1 {
		return want.username, nil
	}
	return names[0], nil
}

// search returns the accounts whose names contain a name in exactly this case. Every account but a
// restricted robot may ask.
func (m members) search(ctx context.Context, name string) ([]string, error) {
	found, err := harborclient.Best[memberUserBody](
		ctx,
		m.harbor,
		"/users/search",
		url.Values{"username": {cmp.Or(searchTerm(name), name)}},
	)
	if harborclient.Is(err, harborclient.Forbidden) {
		return nil, nil
	}
	return usernames(found), err
}

// namesInAnyCase returns account names that may be another spelling of the wanted one. Only the
// list of users ignores case. An account that may not read it finds the lower-case spelling and the
// members of the project.
func (m members) namesInAnyCase(ctx context.Context, want memberBody) ([]string, error) {
	term := cmp.Or(searchTerm(want.username), want.username)
	found, err := harborclient.List[memberUserBody](ctx, m.harbor, "/users", harborclient.Containing("username", term))
	if !harborclient.Is(err, harborclient.Forbidden) {
		return usernames(found), err
	}

	names, err := m.search(ctx, strings.ToLower(want.username))
	if err != nil {
		return nil, err
	}

	present, err := harborclient.List[memberBody](ctx, m.harbor, "/projects/"+want.project+m.at, nil)
	for _, member := range present {
		if member.EntityType == want.EntityType {
			names = append(names, member.EntityName)
		}
	}

	return names, err
}

func usernames(accounts []memberUserBody) []string {
	names := make([]string, 0, len(accounts))
	for _, account := range accounts {
		names = append(names, account.Username)
	}
	return names
}
