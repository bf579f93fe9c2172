//! Tests with images that have a location in every place where a phone may put one.

use std::io::{Cursor, Write};
use std::sync::LazyLock;

use image::{Pixel, Rgb, RgbImage};
use proptest::prelude::*;
use proptest::sample::Index;
use proptest::test_runner::RngSeed;

use super::metadata::{exif_with, png_chunk};
use super::*;

const LOCATION: &[u8] = b"52.5200 N, 13.4050 E";

const FORMATS: [ImageFormat; 3] = [ImageFormat::Jpeg, ImageFormat::Png, ImageFormat::WebP];

/// Returns an image whose top left quarter is white.
fn plain(format: ImageFormat, width: u32, height: u32) -> Vec<u8> {
    let colour = |x, y| Rgb([255 * u8::from(x < width / 2 && y < height / 2); 3]);
    let mut bytes = Cursor::new(Vec::new());
    DynamicImage::from(RgbImage::from_fn(width, height, colour))
        .write_to(&mut bytes, format)
        .unwrap();
    bytes.into_inner()
}

fn riff(kind: &[u8], content: &[u8]) -> Vec<u8> {
    [kind, &(content.len() as u32).to_le_bytes(), content].concat()
}

/// Returns a WebP file that says that it has 64 by 32 pixels.
fn webp_with(chunks: &[Vec<u8>]) -> File {
    let head = riff(b"VP8X", &[0, 0, 0, 0, 63, 0, 0, 31, 0, 0]);
    file(&riff(
        b"RIFF",
        &[b"WEBP".to_vec(), head, chunks.concat()].concat(),
    ))
}

/// Returns an image of 64 by 32 pixels.
fn photo(format: ImageFormat, orientation: u8) -> Vec<u8> {
    let plain = plain(format, 64, 32);
    let exif = [&exif_with(orientation)[..], LOCATION].concat();
    let xmp = [b"XML:com.adobe.xmp\0\0\0\0\0", LOCATION].concat();
    let segment = |marker: u8, content: &[u8]| {
        [&[0xff, marker, 0, content.len() as u8 + 2], content].concat()
    };
    let parts = match format {
        ImageFormat::Jpeg => vec![
            plain[..2].to_vec(),
            segment(0xe1, &[&b"Exif\0\0"[..], &exif].concat()),
            segment(0xe1, &xmp),
            segment(0xed, LOCATION),
            plain[2..].to_vec(),
            LOCATION.to_vec(),
        ],
        ImageFormat::Png => vec![
            plain[..33].to_vec(),
            png_chunk(b"eXIf", &exif),
            png_chunk(b"iTXt", &xmp),
            plain[33..].to_vec(),
        ],
        _ => {
            let chunks = [
                b"WEBP".to_vec(),
                riff(b"VP8X", &[0x0c, 0, 0, 0, 63, 0, 0, 31, 0, 0]),
                plain[12..].to_vec(),
                riff(b"EXIF", &exif),
                riff(b"XMP ", &xmp),
            ];
            vec![riff(b"RIFF", &chunks.concat())]
        }
    };
    parts.concat()
}

fn cleaned(format: ImageFormat, bytes: &[u8]) -> (Vec<u8>, bool) {
    let mut clean = Vec::new();
    let is_whole = copy_without_metadata(format, bytes, &mut clean).unwrap();
    (clean, is_whole)
}

fn file(bytes: &[u8]) -> File {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    file
}

fn preview(file: &File, format: ImageFormat) -> Option<Vec<u8>> {
    super::preview(file, format, PreviewPart::Whole)
}

fn has_location(bytes: &[u8]) -> bool {
    bytes.windows(LOCATION.len()).any(|some| some == LOCATION)
}

#[test]
fn a_photo_loses_its_location_and_its_preview_is_upright() {
    // For each orientation, whether the white quarter is shown at the right and at the bottom.
    let corners = [
        (0, 0),
        (1, 0),
        (1, 1),
        (0, 1),
        (0, 0),
        (1, 0),
        (1, 1),
        (0, 1),
    ];
    for format in FORMATS {
        for (orientation, (right, bottom)) in (1..).zip(corners) {
            let case = format!("{format:?} {orientation}");
            let (clean, is_whole) = cleaned(format, &photo(format, orientation));
            assert!(is_whole && !has_location(&clean), "{case}");
            let (width, height) = if orientation < 5 { (64, 32) } else { (32, 64) };
            assert_eq!(
                pixels(file(&clean), format),
                Some((width, height)),
                "{case}"
            );
            let small = preview(&file(&clean), format).unwrap();
            let small = image::load_from_memory(&small).unwrap().into_luma8();
            let x = width * (1 + 2 * right) / 4;
            let y = height * (1 + 2 * bottom) / 4;
            assert!(small[(x, y)][0] > 200, "{case}");
        }
    }
}

#[test]
fn an_image_without_metadata_keeps_every_byte() {
    for format in FORMATS {
        let plain = plain(format, 300, 200);
        assert!(cleaned(format, &plain) == (plain, true), "{format:?}");
    }
}

#[test]
fn a_preview_keeps_the_colour_profile() {
    let profile = [&[0; 16][..], b"RGB ", &[7; 200]].concat();
    let image = DynamicImage::from(RgbImage::new(8, 8));
    let [mut png, mut jpeg, mut webp] = [const { Vec::new() }; 3];
    encode(&image, profile.clone(), PngEncoder::new(&mut png)).unwrap();
    encode(&image, profile.clone(), JpegEncoder::new(&mut jpeg)).unwrap();
    let lossless = image::codecs::webp::WebPEncoder::new_lossless(&mut webp);
    encode(&image, profile.clone(), lossless).unwrap();
    for (bytes, format) in [jpeg, png, webp].iter().zip(FORMATS) {
        let small = Cursor::new(preview(&file(bytes), format).unwrap());
        let reader = ImageReader::new(small).with_guessed_format().unwrap();
        let kept = reader.into_decoder().unwrap().icc_profile().unwrap();
        assert_eq!(kept.as_ref(), Some(&profile), "{format:?}");
    }
}

#[test]
fn a_preview_keeps_the_gamma_of_a_png() {
    let plain = plain(ImageFormat::Png, 8, 8);
    let gamma = png_chunk(b"gAMA", &[0, 1, 0, 0]);
    let image = [&plain[..33], &gamma, &plain[33..]].concat();
    assert!(preview(&file(&image), ImageFormat::Png).unwrap()[33..].starts_with(&gamma));
}

#[test]
fn the_top_of_a_long_screenshot_keeps_its_width() {
    for format in FORMATS {
        let top = super::preview(&file(&plain(format, 40, 1000)), format, PreviewPart::Top);
        let top = image::load_from_memory(&top.unwrap()).unwrap();
        assert_eq!(top.dimensions(), (40, 50), "{format:?}");
    }
}

/// A gradient of 75 by 43 pixels from `cjpeg -progressive -sample 2x2 -restart 1`.
const PROGRESSIVE: &[u8] = include_bytes!("progressive.jpg");

#[test]
fn the_averages_of_a_progressive_jpeg_are_the_image_at_an_eighth() {
    let small = jpeg_averages::decode(&file(PROGRESSIVE), (75, 43)).unwrap();
    let whole = image::load_from_memory(PROGRESSIVE).unwrap();
    assert_eq!(small.dimensions(), (10, 6));
    for (x, y, pixel) in small.view(0, 0, 9, 5).pixels() {
        let exact = whole.get_pixel(8 * x + 4, 8 * y + 4);
        // Four blocks share one colour, and each has its own brightness.
        let is_near = |nth: usize| pixel[nth].abs_diff(exact[nth]) < 48;
        let is_as_bright = pixel.to_luma()[0].abs_diff(exact.to_luma()[0]) < 16;
        assert!(
            (0..3).all(is_near) && is_as_bright,
            "{x} {y}: {pixel:?} {exact:?}"
        );
    }
}

#[test]
fn a_preview_has_800_pixels_a_side_at_most() {
    let wide = plain(ImageFormat::Png, 1600, 10);
    let small = preview(&file(&wide), ImageFormat::Png).unwrap();
    assert_eq!(pixels(file(&small), ImageFormat::Png), Some((800, 5)));
}

#[test]
fn an_image_with_too_many_pixels_is_not_shown_and_one_with_too_many_bytes_not_decoded() {
    let plain = plain(ImageFormat::Png, 8, 8);
    let format = ImageFormat::Png;
    let rgb = 2;
    let rgba = 6;
    let claiming = |width: u32, height: u32, colours: u8| {
        let header = [
            &width.to_be_bytes()[..],
            &height.to_be_bytes(),
            &[8, colours, 0, 0, 0],
        ];
        let header = png_chunk(b"IHDR", &header.concat());
        file(&[&plain[..8], &header[..], &plain[33..]].concat())
    };
    for (width, height, colours) in [(65_535, 1, rgb), (21_000, 10_000, rgba)] {
        assert!(pixels(claiming(width, height, colours), format).is_some());
        assert_eq!(pixels(claiming(width + 1, height, colours), format), None);
    }
    assert!(decode(&claiming(8192, 7169, rgba), format).is_none());
    assert_eq!(preview(&claiming(60_000, 60_000, rgb), format), None);
}

#[test]
fn a_webp_image_is_judged_by_what_its_chunks_can_make_the_decoder_take() {
    let fits = |chunks: &[Vec<u8>]| webp::fits(&webp_with(chunks), 64 * 32);
    let lossy = |side: u16| {
        [
            &[0, 0, 0, 0x9d, 0x01, 0x2a][..],
            &side.to_le_bytes().repeat(2),
        ]
        .concat()
    };
    let frame = |side: u32, chunk: Vec<u8>| {
        let size = (side - 1).to_le_bytes()[..3].repeat(2);
        riff(b"ANMF", &[vec![0; 6], size, vec![0; 4], chunk].concat())
    };
    assert!(fits(&[frame(20, riff(b"VP8 ", &lossy(20)))]));
    assert!(!fits(&[frame(20, riff(b"VP8 ", &lossy(19)))]));
    assert!(fits(&[riff(b"VP8 ", &lossy(6000))]));
    assert!(!fits(&[riff(b"VP8 ", &lossy(16_383))]));
    assert!(!fits(&[frame(6000, riff(b"JUNK", &lossy(6000)))]));
    assert!(fits(&[
        riff(b"VP8L", &[0; 1000]),
        riff(b"ALPH", &vec![0; 400_000])
    ]));
    assert!(!fits(&[riff(b"ALPH", &vec![1; 400_000])]));
}

#[test]
fn much_lossless_data_has_a_preview_unless_it_may_all_be_tables() {
    let format = ImageFormat::WebP;
    let mut data = plain(format, 64, 32).split_off(20);
    assert!(preview(&webp_with(&[riff(b"VP8L", &data)]), format).is_some());
    let overlong = webp_with(&[riff(b"VP8L", &data), b"EXIF\xff\xff\xff\xff".to_vec()]);
    assert_eq!(pixels(overlong, format), None);
    data.resize(400_000, 0);
    assert!(preview(&webp_with(&[riff(b"VP8L", &data)]), format).is_some());
    data[5..].fill(0);
    let large = webp_with(&[riff(b"VP8L", &data)]);
    assert!(!webp::fits(&large, 64 * 32));
    assert_eq!(preview(&large, format), None);
    assert_eq!(pixels(large, format), Some((64, 32)));
}

#[test]
fn a_cut_off_image_is_not_whole_and_still_loses_its_location() {
    for format in FORMATS {
        let photo = photo(format, 6);
        let (clean, is_whole) = cleaned(format, &photo[..photo.len() - 30]);
        assert!(!is_whole && !has_location(&clean), "{format:?}");
    }
}

proptest! {
    #![proptest_config(ProptestConfig { rng_seed: RngSeed::Fixed(1), ..ProptestConfig::default() })]

    #[test]
    fn a_damaged_image_is_copied_and_hardly_grows(kind in 0..3usize, changes in prop::collection::vec((0..150usize, any::<u8>()), 1..6)) {
        let mut photo = photo(FORMATS[kind], 6);
        for (at, byte) in changes {
            photo[at] = byte;
        }
        prop_assert!(cleaned(FORMATS[kind], &photo).0.len() <= photo.len() + 64);
    }

    #[test]
    fn no_damage_makes_a_preview_panic(kind in 0..4usize, cut in prop::option::of(any::<Index>()), changes in prop::collection::vec(any::<(Index, u8)>(), 0..3)) {
        static PHOTOS: LazyLock<[Vec<u8>; 3]> = LazyLock::new(|| FORMATS.map(|it| photo(it, 6)));
        let mut photo = PHOTOS.get(kind).map_or(PROGRESSIVE, Vec::as_slice).to_vec();
        let format = FORMATS[kind % 3];
        for (at, byte) in changes {
            *at.get_mut(&mut photo) = byte;
        }
        photo.truncate(cut.map_or(photo.len(), |cut| cut.index(photo.len())));
        // An image that claims to be large would only take long.
        if pixels(file(&photo), format).is_none_or(|(width, height)| width.max(height) < 100) {
            prop_assert!(preview(&file(&photo), format).is_none_or(|small| !small.is_empty()));
        }
    }

    #[test]
    fn no_damage_makes_reading_the_averages_panic(cut in prop::option::of(0..330usize), changes in prop::collection::vec((0..330usize, any::<u8>()), 1..4)) {
        let mut photo = PROGRESSIVE.to_vec();
        for (at, byte) in changes {
            photo[at] = byte;
        }
        photo.truncate(cut.unwrap_or(photo.len()));
        prop_assert!(jpeg_averages::decode(&file(&photo), (75, 43)).is_none_or(|small| small.width() == 10));
    }

    #[test]
    fn no_damage_makes_a_webp_image_seem_cheaper_than_its_pixels(changes in prop::collection::vec((0..150usize, any::<u8>()), 1..6)) {
        let mut photo = photo(ImageFormat::WebP, 6);
        for (at, byte) in changes {
            photo[at] = byte;
        }
        prop_assert!(webp::decoding_bytes(&file(&photo), 1000).is_none_or(|bytes| bytes > 4000));
    }
}
