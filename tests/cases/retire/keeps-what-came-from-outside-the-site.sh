# A site with `retire` copies pictures from a card. The card is emptied, and later the resource is dropped.
# Right: the pictures stay. Their source is no part of the site.
. "$LIB/overlay-revisions.sh"
put /media/card/1.jpg
revision <<<'- file: [/srv/pictures: {ensure: directory, source: /media/card, recurse: true}]'; applies
rm /media/card/1.jpg; applies; there /srv/pictures/1.jpg
revision <<<"$rest"; applies; there /srv/pictures/1.jpg
