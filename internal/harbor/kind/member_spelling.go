package kind

import (
	"cmp"
	"context"
	"net/url"
	"slices"
	"strings"

	"github.com/portcullis-operator/portcullis/internal/harborclient"
)

// Usernames are case-sensitive in Harbor, and an LDAP user is stored in the directory's spelling. So a Member may say
// "alice" while Harbor has "Alice". The functions in this file find the spelling that Harbor uses.

// findOtherSpelling looks for a membership under Harbor's spelling of the username.
// It is called after the spec's spelling was not found, and returns NotFound if there is no other spelling.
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

// spelling returns the username as Harbor spells it. Local accounts may differ by case alone, so another spelling
// is used only if exactly one account matches. Otherwise the username of the spec is returned.
func (m members) spelling(ctx context.Context, want memberBody) (string, error) {
	sameCase, err := m.searchUsernames(ctx, want.username)
	if err != nil {
		return "", err
	}
	if slices.Contains(sameCase, want.username) {
		return want.username, nil
	}

	candidates, err := m.listCandidates(ctx, want)
	if err != nil {
		return "", err
	}

	var matches []string
	for _, name := range candidates {
		if strings.EqualFold(name, want.username) && !slices.Contains(matches, name) {
			matches = append(matches, name)
		}
	}

	if len(matches) != 1 {
		return want.username, nil
	}
	return matches[0], nil
}

// searchUsernames runs Harbor's case-sensitive substring search for a username.
// Every account may search, except a restricted robot account, for which the result is empty.
func (m members) searchUsernames(ctx context.Context, name string) ([]string, error) {
	query := url.Values{"username": {cmp.Or(searchTerm(name), name)}}
	found, err := harborclient.Best[memberUserBody](ctx, m.harbor, "/users/search", query)
	if harborclient.Is(err, harborclient.Forbidden) {
		return nil, nil
	}
	return usernames(found), err
}

// listCandidates returns the usernames that may be another spelling of the desired username.
// It filters the list of all users, which is the only query that ignores case.
func (m members) listCandidates(ctx context.Context, want memberBody) ([]string, error) {
	term := cmp.Or(searchTerm(want.username), want.username)
	found, err := harborclient.List[memberUserBody](ctx, m.harbor, "/users", harborclient.Containing("username", term))
	if harborclient.Is(err, harborclient.Forbidden) {
		return m.listVisibleCandidates(ctx, want)
	}
	return usernames(found), err
}

// listVisibleCandidates is the fallback for an account that may not list users.
// It returns the matches for the lower-case spelling, and the users who are already members of the project.
func (m members) listVisibleCandidates(ctx context.Context, want memberBody) ([]string, error) {
	names, err := m.searchUsernames(ctx, strings.ToLower(want.username))
	if err != nil {
		return nil, err
	}

	projectMembers, err := harborclient.List[memberBody](ctx, m.harbor, "/projects/"+want.project+m.at, nil)
	if err != nil {
		return nil, err
	}

	for _, member := range projectMembers {
		if member.EntityType == want.EntityType {
			names = append(names, member.EntityName)
		}
	}

	return names, nil
}

func usernames(accounts []memberUserBody) []string {
	names := make([]string, 0, len(accounts))
	for _, account := range accounts {
		names = append(names, account.Username)
	}
	return names
}
