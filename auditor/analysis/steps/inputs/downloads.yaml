# Words in commands that download files or use them. Keep each list sorted.

# Options of curl with a value.
curl_options: [
  --cacert, --cert, --connect-timeout, --cookie, --data, --data-binary, --data-raw, --data-urlencode, --dump-header,
  --form, --header, --json, --key, --max-time, --oauth2-bearer, --output, --output-dir, --proto, --proxy, --request,
  --resolve, --retry, --retry-delay, --retry-max-time, --upload-file, --url, --user, --user-agent, --write-out, -A, -C,
  -D, -F, -H, -T, -X, -b, -c, -d, -e, -m, -o, -u, -w, -x,
]

# Options of wget with a value.
wget_options: [--directory-prefix, --header, --output-document, --timeout, --tries, -O, -P, -T, -U, -o, -t]

# Options of `gh release download` and `gh run download` with a value.
gh_options: [--archive, --dir, --name, --output, --pattern, --repo, -A, -D, -O, -R, -n, -p]

# Programs that only read or copy the text of a file.
readers: [awk, base64, cat, cmp, cut, diff, envsubst, grep, gunzip, head, jq, sed, tail, tee, wc, yq]

# Programs that do not use the content of a file.
neutral: [
  '[', '[[', cd, chmod, chown, du, echo, file, gpg, ls, mkdir, printf, rm, sha256sum, sha512sum, shasum, stat, test,
]

# Programs that install or apply what they read, also from a pipe or a file with the name of a data format.
appliers: [bsdtar, funzip, helm, helmfile, kubectl, oc, patch, psql, ssh, tar, terraform, tofu, unzip]
