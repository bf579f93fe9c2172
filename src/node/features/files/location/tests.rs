//! Tests with the smallest files that have a location where phones put one.

use proptest::prelude::*;
use proptest::test_runner::RngSeed;

use super::*;

/// 64 by 64 pixels from `heif-enc`, with a location in Exif and XMP from `exiftool`.
const PHOTO: &[u8] = include_bytes!("located.heic");

/// The degrees and minutes of its latitude, as Exif has them.
const LATITUDE: &[u8] = b"\0\0\0\x34\0\0\0\x01\0\0\0\x1f\0\0\0\x01";

/// Its boxes end here, and Exif, XMP and the picture follow.
const DATA_START: usize = 0x1f0;
const PICTURE_START: usize = 0x414;

const PLACE: &[u8] = b"+48.8584+002.2945/";

fn part(kind: &[u8], content: &[u8]) -> Vec<u8> {
    [&(content.len() as u32 + 8).to_be_bytes(), kind, content].concat()
}

fn video(metadata: &[u8]) -> Vec<u8> {
    let pictures = part(b"mdat", b"pictures that spell \xa9xyz");
    [part(b"ftyp", b"qt  "), pictures, part(b"moov", metadata)].concat()
}

/// Returns the boxes `keys` and `ilst`, with a location and a camera's name.
fn named_values(key: &[u8]) -> Vec<u8> {
    let names = [
        part(b"mdta", b"com.apple.quicktime.make"),
        part(b"mdta", key),
    ];
    let keys = [&[0, 0, 0, 0, 0, 0, 0, 2], &names.concat()[..]].concat();
    let value = |number: u32, text: &[u8]| {
        let data = part(b"data", &[&[0, 0, 0, 1, 0, 0, 0, 0], text].concat());
        part(&number.to_be_bytes(), &data)
    };
    let values = [value(1, b"a camera"), value(2, PLACE)].concat();
    [part(b"keys", &keys), part(b"ilst", &values)].concat()
}

/// Returns videos with a location in each place from which it can be removed.
fn located_videos() -> Vec<Vec<u8>> {
    let apple = named_values(b"com.apple.quicktime.location.ISO6709");
    let versioned = |boxes: &[u8]| part(b"udta", &part(b"meta", &[&[0; 4], boxes].concat()));
    let android = part(b"udta", &part(b"\xa9xyz", PLACE));
    let xmp = [b"<exif:GPSLatitude>", PLACE].concat();
    let element = |id: &[u8], content: &[u8]| [id, &[0x80 | content.len() as u8], content].concat();
    let entry = [
        element(b"\x45\xa3", b"LOCATION"),
        element(b"\x44\x87", PLACE),
    ]
    .concat();
    let tag = element(b"\x73\x73", &element(b"\x67\xc8", &entry));
    let tags = element(
        b"\x12\x54\xc3\x67",
        &[element(b"\xbf", b"1234"), tag].concat(),
    );
    vec![
        video(&android),
        video(&part(b"trak", &part(b"udta", &part(b"loci", PLACE)))),
        video(&part(b"meta", &apple)),
        video(&versioned(&named_values(b"location"))),
        video(&versioned(&part(b"ilst", &part(b"\xa9xyz", PLACE)))),
        video(&part(b"udta", &part(b"XMP_", &xmp))),
        [video(b""), part(b"uuid", &xmp)].concat(),
        [video(b""), part(b"free", &android)].concat(),
        [
            element(matroska::SIGNATURE, b""),
            element(b"\x18\x53\x80\x67", &tags),
        ]
        .concat(),
        [
            b"FLV\x01\x01\0\0\0\x09\0\0\0\0\x12\0\0\x30\0\0\0\0\0\0\0",
            &b"\0\x04make\x02\0\x08a camera\0\x08location\x02\0\x12"[..],
            PLACE,
        ]
        .concat(),
    ]
}

/// Returns the copy, and whether a location remains.
fn cleaned(bytes: &[u8]) -> (Vec<u8>, bool) {
    let mut file = tempfile::tempfile().unwrap();
    let mut copy = Vec::new();
    file.write_all(bytes).unwrap();
    let finding = find(&file).unwrap();
    copy_with(&file, finding.blanks, &mut copy).unwrap();
    (copy, finding.remains)
}

#[test]
fn a_heic_photo_loses_its_location_and_nothing_moves() {
    let photo = [PHOTO, &part(b"mpvd", b"\xa9xyz+52.52+13.40/")].concat();
    let (copy, remains) = cleaned(&photo);
    for secret in [LATITUDE, XMP_LOCATIONS[0], b"+52.52"] {
        assert!(contains(&photo, secret) && !contains(&copy, secret));
    }
    assert!(!remains && copy.len() == photo.len());
    assert_eq!(cleaned(&copy), (copy, false));
}

#[test]
fn a_cut_off_heic_photo_loses_its_location_or_is_said_to_have_one() {
    for length in 0..PHOTO.len() {
        let (copy, remains) = cleaned(&PHOTO[..length]);
        assert_eq!(copy.len(), length);
        assert!(remains || !contains(&copy, LATITUDE), "{length}");
    }
}

#[test]
fn a_wrong_byte_in_the_boxes_never_has_them_or_the_picture_overwritten() {
    for at in 0..DATA_START {
        for change in [1, 2, 3, 0x10, 0x80] {
            let mut photo = PHOTO.to_vec();
            photo[at] ^= change;
            let (copy, _) = cleaned(&photo);
            for kept in [0..DATA_START, PICTURE_START..PHOTO.len()] {
                assert!(copy[kept.clone()] == photo[kept], "{at} {change}");
            }
        }
    }
}

#[test]
fn a_heic_photo_whose_list_of_items_breaks_off_may_have_a_location() {
    let mut photo = PHOTO.to_vec();
    let exif = photo.windows(4).position(|it| it == b"Exif").unwrap();
    // This is the length of the entry.
    photo[exif - 13] = 2;
    assert!(cleaned(&photo).1);
}

#[test]
fn a_video_loses_its_location_and_nothing_else() {
    for (number, video) in located_videos().into_iter().enumerate() {
        let (copy, remains) = cleaned(&video);
        assert!(!remains && !contains(&copy, b"48.8584"), "{number}");
        assert_eq!(copy.len(), video.len());
        for kept in [&b"pictures that spell \xa9xyz"[..], b"a camera"] {
            assert_eq!(contains(&copy, kept), contains(&video, kept), "{number}");
        }
        assert_eq!(cleaned(&copy), (copy, false));
    }
}

#[test]
fn a_damaged_video_keeps_its_length() {
    for video in located_videos() {
        for at in 0..video.len() {
            assert_eq!(cleaned(&video[..at]).0.len(), at);
            for byte in [0, 1, 9, 0xff] {
                let mut damaged = video.clone();
                damaged[at] = byte;
                assert_eq!(cleaned(&damaged).0.len(), video.len());
            }
        }
    }
}

#[test]
fn a_gps_track_and_the_location_of_a_raw_photo_are_found_and_stay() {
    let track = |table: &[u8], content: &[u8]| {
        let levels: [&[u8]; 4] = [b"stbl", b"minf", b"mdia", b"trak"];
        video(
            &levels
                .iter()
                .fold(part(table, content), |inner, kind| part(kind, &inner)),
        )
    };
    let damaged = [&[0, 0, 0, 2], &part(b"\xa9xyz", PLACE)[..]].concat();
    let raw = |tag: u8| {
        let first = b"II*\0\x08\0\0\0\x01\0\x25\x88\x04\0\x01\0\0\0\x16\0\0\0";
        [&first[..], &[1, 0, tag], &[0; 11]].concat()
    };
    for (bytes, remains) in [
        (track(b"stsd", &part(b"gpmd", &[0; 8])), true),
        (track(b"stco", b"\xa9xyz"), false),
        (video(&part(b"udta", &damaged)), true),
        (video(&part(b"free", b"").repeat(BOXES_MAX)), true),
        (raw(2), true),
        (raw(0), false),
    ] {
        assert_eq!(cleaned(&bytes), (bytes, remains));
    }
}

#[test]
fn only_images_and_videos_are_said_to_have_a_location() {
    let xmp = b"\0\xff\xd8\xff\xe1<exif:GPSLatitude>48,51.5N";
    for (start, remains) in [
        (&b"PK\x03\x04"[..], false),
        (b"%PDF-1.7\n", false),
        (b"FUJIFILM/a.jpg\0\0\0", false),
        (b"GIF89a", true),
        (b"II*\0", true),
        (b"RIFF\0\0\0\0AVI LIST", true),
    ] {
        let bytes = [start, xmp].concat();
        assert_eq!(cleaned(&bytes), (bytes, remains));
    }
}

#[test]
fn the_word_location_counts_only_as_the_name_of_a_tag() {
    for (signature, rest, remains) in [
        (
            matroska::SIGNATURE,
            &b"\x80\x7b\xa9\x91LOCATION SCOUTING"[..],
            false,
        ),
        (
            matroska::SIGNATURE,
            b"\x80\x45\xa3\x85TITLE\x44\x87\x88LOCATION",
            false,
        ),
        (
            matroska::SIGNATURE,
            b"\x80\0\x45\xa3\x88LOCATION\x44\x87\x83+48",
            true,
        ),
        (b"OggS\0", b"\x17\0\0\0title=LOCATION SCOUTING", false),
        (b"OggS\0", b"\x0c\0\0\0LOCATION=+48", true),
    ] {
        let bytes = [signature, rest].concat();
        assert_eq!(cleaned(&bytes), (bytes, remains));
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_photo_keeps_its_length(changes in prop::collection::vec((0..400usize, any::<u8>()), 1..6)) {
        let mut photo = PHOTO.to_vec();
        for (at, byte) in changes {
            photo[at] = byte;
        }
        prop_assert_eq!(cleaned(&photo).0.len(), photo.len());
    }
}
