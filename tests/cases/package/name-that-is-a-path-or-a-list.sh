# A user names packages as `apt install` takes them. Right: each refusal shows the form that works.
manifest <<<'- package: [./debs/radio_1_all.deb]'; refuses 1 'the path in `source`'
manifest <<<'- package: [less curl]'; refuses 1 'package: [less, curl]'
manifest <<<'- package: less, curl'; refuses 1 'package: [less, curl]'
