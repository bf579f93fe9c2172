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

fn part(kind: &[u8], content: &[u8]) -> Vec<u8> {
    [&(content.len() as u32 + 8).to_be_bytes(), kind, content].concat()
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
    for secret in [LATITUDE, XMP_LOCATION, b"+52.52"] {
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
fn the_location_of_a_video_or_a_raw_photo_is_found_and_stays() {
    let video = |data: &[u8], notes: &[u8]| {
        let notes = part(b"moov", &part(b"udta", notes));
        [part(b"ftyp", b"qt  "), part(b"mdat", data), notes].concat()
    };
    let raw = |tag: u8| {
        let first = b"II*\0\x08\0\0\0\x01\0\x25\x88\x04\0\x01\0\0\0\x16\0\0\0";
        [&first[..], &[1, 0, tag], &[0; 11]].concat()
    };
    for (bytes, remains) in [
        (video(b"", &part(b"\xa9xyz", b"+52.52+13.40/")), true),
        (video(b"", b"com.apple.quicktime.location.ISO6709"), true),
        (video(b"\xa9xyz", b""), false),
        (raw(2), true),
        (raw(0), false),
    ] {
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
