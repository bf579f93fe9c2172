//! Measures images, makes their previews, and removes their metadata. All functions block.
//!
//! The decoders are generic, so they are compiled with their caller. In a crate of their own, they can be optimised
//! while the node is not.

mod jpeg;
pub mod jpeg_averages;
mod metadata;
#[cfg(test)]
mod tests;
mod webp;

use std::fs::File;
use std::io::{BufReader, Seek};

use image::codecs::jpeg::JpegEncoder;
use image::codecs::png::PngEncoder;
use image::metadata::Orientation;
use image::{
    DynamicImage, GenericImageView, ImageDecoder, ImageEncoder, ImageFormat, ImageReader, Limits,
    imageops,
};

pub use self::metadata::{bare_exif, copy_without_metadata};

/// A larger image is a plain attachment. Phones take photos of up to 200 megapixels.
const PIXELS_MAX: u64 = 210_000_000;

/// JPEG and GIF have no longer sides, and browsers show none.
const SIDE_MAX: u32 = 65_535;

/// An image whose pixels might take more memory to decode gets no preview. With the rest, a preview takes 256 MiB at most.
const DECODING_BYTES_MAX: u64 = 224 << 20;

/// Maximum bytes of a decoder for rows and metadata.
const DECODER_BYTES_MAX: u64 = 16 << 20;

/// Maximum width and height of a preview.
const PREVIEW_SIDE_MAX: u32 = 800;

/// The top of a long image has this width, if it is as high as a preview may be.
const TOP_WIDTH: u32 = 640;

/// A preview with a larger colour profile could exceed its 3 MiB. Those of screens and cameras have a few KiB.
const PROFILE_BYTES_MAX: usize = 512 << 10;

const PREVIEW_QUALITY: u8 = 80;

/// The part of an image that a preview shows.
#[derive(Clone, Copy, Debug, PartialEq, Eq)]
pub enum PreviewPart {
    Whole,
    /// All of a long screenshot would be a thin strip.
    Top,
}

/// The first frame of an image, perhaps at a fraction of its size.
struct Decoded {
    image: DynamicImage,
    orientation: Orientation,
    profile: Option<Vec<u8>>,
}

/// Returns the width and the height as the image is shown; `None` if it is too large or cannot be read.
pub fn pixels(file: File, format: ImageFormat) -> Option<(u32, u32)> {
    let (size, orientation) = match format {
        ImageFormat::Jpeg => jpeg::measure(&file)?,
        _ => open(&file, format).map(|(decoder, turn)| (decoder.dimensions(), turn))?,
    };
    is_shown(size).then(|| upright(size, orientation))
}

/// Returns a small, upright copy of the first frame, in its colours: a PNG for a PNG or for transparency, else a JPEG.
pub fn preview(file: &File, format: ImageFormat, part: PreviewPart) -> Option<Vec<u8>> {
    let decoded = match format {
        ImageFormat::Jpeg => jpeg::decode(file, part)?,
        _ => decode(file, format)?,
    };
    let is_grey = !decoded.image.color().has_color();
    let space: &[u8] = if is_grey { b"GRAY" } else { b"RGB " };
    let fits = |profile: &Vec<u8>| {
        profile.len() <= PROFILE_BYTES_MAX && profile.get(16..20) == Some(space)
    };
    let profile = decoded.profile.filter(fits).unwrap_or_default();
    let mut image = shrink(decoded.image, decoded.orientation, part);
    image.apply_orientation(decoded.orientation);
    let is_transparent = image.to_rgba8().pixels().any(|pixel| pixel[3] < u8::MAX);
    let image = match (is_grey, is_transparent) {
        (true, true) => DynamicImage::from(image.into_luma_alpha8()),
        (true, false) => DynamicImage::from(image.into_luma8()),
        (false, true) => DynamicImage::from(image.into_rgba8()),
        (false, false) => DynamicImage::from(image.into_rgb8()),
    };
    let mut bytes = Vec::new();
    if is_transparent || format == ImageFormat::Png {
        encode(&image, profile, PngEncoder::new(&mut bytes))?;
    } else {
        let encoder = JpegEncoder::new_with_quality(&mut bytes, PREVIEW_QUALITY);
        encode(&image, profile, encoder)?;
    }
    if format == ImageFormat::Png {
        metadata::copy_png_colours(file, &mut bytes).ok()?;
    }
    Some(bytes)
}

fn decode(file: &File, format: ImageFormat) -> Option<Decoded> {
    let (mut decoder, orientation) = open(file, format)?;
    let (width, height) = decoder.dimensions();
    is_shown((width, height)).then_some(())?;
    let spare_bytes = DECODING_BYTES_MAX.checked_sub(decoder.total_bytes())?;
    match format {
        ImageFormat::WebP if !webp::fits(file, u64::from(width) * u64::from(height)) => {
            return None;
        }
        // A frame may need a buffer of its own, and one for its indexes.
        ImageFormat::Gif => decoder.set_limits(limits(spare_bytes / 2)).ok()?,
        _ => {}
    }
    let profile = decoder.icc_profile().ok().flatten();
    Some(Decoded {
        profile: profile.filter(|profile| profile.len() <= PROFILE_BYTES_MAX),
        orientation,
        image: DynamicImage::from_decoder(decoder).ok()?,
    })
}

fn shrink(image: DynamicImage, orientation: Orientation, part: PreviewPart) -> DynamicImage {
    let (width, height) = image.dimensions();
    let top = top_height((width, height), orientation, part);
    if let Some(top) = top {
        let view = image.view(0, 0, width, top);
        let across = width.min(TOP_WIDTH);
        return imageops::thumbnail(&*view, across, top.min(PREVIEW_SIDE_MAX)).into();
    }
    if width.max(height) > PREVIEW_SIDE_MAX {
        image.thumbnail(PREVIEW_SIDE_MAX, PREVIEW_SIDE_MAX)
    } else {
        image
    }
}

/// Returns the rows that the preview has, unless it has all. Screenshots are never turned.
fn top_height(size: (u32, u32), orientation: Orientation, part: PreviewPart) -> Option<u32> {
    let top = size.0 * PREVIEW_SIDE_MAX / TOP_WIDTH;
    let is_cut = part == PreviewPart::Top && orientation == Orientation::NoTransforms;
    (is_cut && top < size.1).then_some(top)
}

fn encode(image: &DynamicImage, profile: Vec<u8>, mut encoder: impl ImageEncoder) -> Option<()> {
    encoder.set_icc_profile(profile).ok()?;
    let (width, height) = image.dimensions();
    let written = encoder.write_image(image.as_bytes(), width, height, image.color().into());
    written.ok()
}

fn open(mut file: &File, format: ImageFormat) -> Option<(impl ImageDecoder, Orientation)> {
    if format == ImageFormat::WebP {
        // Even for the orientation, the decoder takes as much memory as a chunk claims.
        webp::decoding_bytes(file, 0)?;
    }
    file.rewind().ok()?;
    let mut reader = ImageReader::with_format(BufReader::new(file), format);
    reader.limits(limits(DECODER_BYTES_MAX));
    let mut decoder = reader.into_decoder().ok()?;
    let orientation = decoder.orientation().unwrap_or(Orientation::NoTransforms);
    Some((decoder, orientation))
}

fn limits(bytes: u64) -> Limits {
    let mut limits = Limits::default();
    limits.max_alloc = Some(bytes);
    limits
}

fn is_shown((width, height): (u32, u32)) -> bool {
    width.max(height) <= SIDE_MAX
        && (1..=PIXELS_MAX).contains(&(u64::from(width) * u64::from(height)))
}

/// The Exif orientations from 5 on turn the image on its side.
fn upright((width, height): (u32, u32), orientation: Orientation) -> (u32, u32) {
    if orientation.to_exif() >= 5 {
        (height, width)
    } else {
        (width, height)
    }
}
