//! Uploaded images: their size, their previews, and the removal of their metadata.

use std::fs::File;
use std::io::Write;

use chat_images::PreviewPart;
use chat_node::features::files::location;
use image::ImageFormat;

/// With larger images, a run would spend its time in the libraries' loops over pixels.
const PREVIEW_PIXELS_MAX: u32 = 64 * 64;

pub fn jpeg(input: &[u8]) {
    let size = upload(ImageFormat::Jpeg, input);
    // A preview uses this decoder only from about 30 megapixels on. It has to survive a size that is not the file's.
    let (width, height) = size.map_or((33, 17), |it| (it.0.min(256), it.1.min(256)));
    if let Some(image) = chat_images::jpeg_averages::decode(&file_with(input), (width, height)) {
        assert_eq!(
            (image.width(), image.height()),
            (width.div_ceil(8), height.div_ceil(8))
        );
    }
}

pub fn png(input: &[u8]) {
    upload(ImageFormat::Png, input);
}

pub fn webp(input: &[u8]) {
    upload(ImageFormat::WebP, input);
    assert_eq!(
        without_metadata(ImageFormat::WebP, input).0.len(),
        input.len()
    );
}

pub fn heif(input: &[u8]) {
    let file = file_with(input);
    let mut copy = Vec::new();
    // An error would tell the sender that the disk is full.
    let finding = location::find(&file).unwrap();
    location::copy_with(&file, finding.blanks, &mut copy).unwrap();
    assert_eq!(copy.len(), input.len());
}

/// Returns the image's width and height.
fn upload(format: ImageFormat, input: &[u8]) -> Option<(u32, u32)> {
    if let (copy, true) = without_metadata(format, input) {
        assert!(
            without_metadata(format, &copy).1,
            "the copy of a whole image is cut off"
        );
    }
    let file = file_with(input);
    let (width, height) = chat_images::pixels(file.try_clone().unwrap(), format)?;
    let part = [PreviewPart::Whole, PreviewPart::Top][input.len() % 2];
    if width * height <= PREVIEW_PIXELS_MAX
        && let Some(preview) = chat_images::preview(&file, format, part)
    {
        image::guess_format(&preview).unwrap();
    }
    Some((width, height))
}

/// Returns the copy, and whether the image has its end.
fn without_metadata(format: ImageFormat, input: &[u8]) -> (Vec<u8>, bool) {
    let mut copy = Vec::new();
    let is_whole = chat_images::copy_without_metadata(format, input, &mut copy).unwrap();
    (copy, is_whole)
}

fn file_with(bytes: &[u8]) -> File {
    let mut file = tempfile::tempfile().unwrap();
    file.write_all(bytes).unwrap();
    file
}
