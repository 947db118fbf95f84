# The commits of the releases of `actions/checkout`, by their first eight digits. These refuse the code of forks.
refusing_commits: ["0717577d", "11d5960a", "3d3c42e5", "9c091bb2", "a37ce912", "d23441a4", "fbc6f399"]
# These accept it.
accepting_commits: [
  "01aecccf", "08c6903c", "08eba0b2", "0ad4b8fa", "0b496e91", "11bd7190", "1af3b93b", "1d96c772", "1e204e9a",
  "1e31de52", "2036a08e", "24cb9080", "2541b129", "28c7f3d2", "34e11487", "44c2b7a8", "50fbc622", "5a4ac900",
  "692973e3", "722adc63", "755da8c3", "7884fcad", "83b70616", "86f86b36", "8ade135a", "8e5e7e5a", "8e8c483d",
  "8f4b7f84", "93cb6efe", "93ea575c", "9bb56186", "a12a3943", "a5ac7e51", "a81bbbf8", "aabbfeb2", "ac593985",
  "af513c7a", "b4483ade", "b4ffde65", "c85c95e3", "d632683d", "dc323e67", "dcd71f64", "de0fac2e", "df4cb1c0",
  "e2f20e63", "ec3a7ce1", "ee0669bd", "eef61447", "f25a3a9f", "f43a0e5f",
]
# Major version -> its first minor version that refuses the code of forks. All later major versions do so.
refusing_versions: {"1": "99", "2": "8", "3": "7", "4": "4", "5": "1", "6": "1"}
