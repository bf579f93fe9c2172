//! Decodes a JPEG at the smallest fraction of its size that a preview needs.

use std::fs::File;
use std::io::{BufReader, Seek};

use image::metadata::Orientation;
use image::{DynamicImage, GrayImage, RgbImage};
use zune_jpeg::zune_core::colorspace::ColorSpace;
use zune_jpeg::zune_core::options::DecoderOptions;
use zune_jpeg::{JpegDecoder, JpegScale};

use super::{
    DECODING_BYTES_MAX, Decoded, PREVIEW_SIDE_MAX, PreviewPart, SIDE_MAX, TOP_WIDTH, is_shown,
    jpeg_averages, top_height,
};

type Decoder<'a> = JpegDecoder<BufReader<&'a File>>;

/// The fractions by their divisors, the largest image first.
const SCALES: [(u32, Option<JpegScale>); 4] = [
    (1, None),
    (2, Some(JpegScale::Half)),
    (4, Some(JpegScale::Quarter)),
    (8, Some(JpegScale::Eighth)),
];

/// The decoder fills the sides up to whole groups of blocks, which have at most this many pixels a side.
const GROUP_SIDE_MAX: u32 = 32;

/// For a progressive image, the decoder keeps this many bytes for each block of 64 samples, whatever the fraction.
const BLOCK_BYTES: u64 = 136;

/// Returns the size as it is stored.
pub(super) fn measure(file: &File) -> Option<((u32, u32), Orientation)> {
    let decoder = open(file)?;
    Some((size(&decoder)?, orientation(&decoder)))
}

pub(super) fn decode(file: &File, part: PreviewPart) -> Option<Decoded> {
    let mut decoder = open(file)?;
    let size = size(&decoder).filter(|size| is_shown(*size))?;
    let orientation = orientation(&decoder);
    let profile = decoder.icc_profile();
    let divisor_max = match top_height(size, orientation, part) {
        Some(_) => size.0 / TOP_WIDTH,
        None => size.0.max(size.1) / PREVIEW_SIDE_MAX,
    };
    let colours = decoder.input_colorspace()?;
    let padded = u64::from(size.0 + GROUP_SIDE_MAX) * u64::from(size.1 + GROUP_SIDE_MAX);
    let samples = padded * colours.num_components() as u64;
    let kept = u64::from(decoder.buffers_all_coefficients()?) * samples / 64 * BLOCK_BYTES;
    // The decoder also holds the metadata, which may be most of the file.
    let fixed = kept + file.metadata().ok()?.len();
    let fits = |divisor: u32| fixed + (samples + 3 * padded) / u64::from(divisor.pow(2));
    let fitting = SCALES.into_iter();
    let fitting = fitting.filter(|(divisor, _)| fits(*divisor) <= DECODING_BYTES_MAX);
    let chosen = fitting.reduce(|larger, next| if next.0 <= divisor_max { next } else { larger });
    let image = match (chosen, colours) {
        (Some((_, scale)), _) => decode_at(&mut decoder, scale)?,
        (None, ColorSpace::Luma | ColorSpace::YCbCr) => jpeg_averages::decode(file, size)?,
        (None, _) => return None,
    };
    Some(Decoded {
        image,
        orientation,
        profile,
    })
}

fn decode_at(decoder: &mut Decoder<'_>, scale: Option<JpegScale>) -> Option<DynamicImage> {
    let is_grey = decoder.input_colorspace()? == ColorSpace::Luma;
    if is_grey {
        decoder.set_options(decoder.options().jpeg_set_out_colorspace(ColorSpace::Luma));
    }
    let ((width, height), bytes) = match scale {
        None => (decoder.dimensions()?, decoder.decode().ok()?),
        Some(scale) => {
            let mut bytes = vec![0; decoder.scaled_output_buffer_size(scale)?];
            decoder.decode_scaled_into(scale, &mut bytes).ok()?;
            (decoder.scaled_dimensions(scale)?, bytes)
        }
    };
    Some(if is_grey {
        GrayImage::from_raw(width as u32, height as u32, bytes)?.into()
    } else {
        RgbImage::from_raw(width as u32, height as u32, bytes)?.into()
    })
}

fn open(mut file: &File) -> Option<Decoder<'_>> {
    file.rewind().ok()?;
    let options = DecoderOptions::default()
        .jpeg_set_out_colorspace(ColorSpace::RGB)
        .set_strict_mode(false)
        .set_max_width(SIDE_MAX as usize)
        .set_max_height(SIDE_MAX as usize);
    let mut decoder = JpegDecoder::new_with_options(BufReader::new(file), options);
    decoder.decode_headers().ok()?;
    Some(decoder)
}

fn size(decoder: &Decoder<'_>) -> Option<(u32, u32)> {
    let (width, height) = decoder.dimensions()?;
    Some((width as u32, height as u32))
}

fn orientation(decoder: &Decoder<'_>) -> Orientation {
    let exif = decoder.exif();
    let found = exif.and_then(|exif| Orientation::from_exif_chunk(exif));
    found.unwrap_or(Orientation::NoTransforms)
}
