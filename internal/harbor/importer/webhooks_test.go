package importer

import "testing"

func TestOnlyAddressesWithoutRoomForATokenArePrinted(t *testing.T) {
	for address, printed := range map[string]bool{
		"https://ci.example.com/api/v1/hooks/": true, "http://127.0.0.1:8080/harbor": true, "https://build-02.example.com": true,
		"https://ci.example.com/hooks/mysecrettoken": false, "https://eo1x9k2m4p.example.com/": false,
		"https://user:pass@ci.example.com": false, "https://ci.example.com/hook?token=a": false,
	} {
		if plainAddress.MatchString(address) != printed {
			t.Errorf("%s: want printed %t", address, printed)
		}
	}
}
