//! Decodes an image and encodes its pixels for the terminal, so that no byte of a file reaches the terminal as it came.
//! All functions block.

use std::io::Cursor;

use image::codecs::jpeg::JpegEncoder;
use image::imageops::FilterType;
use image::{DynamicImage, ImageDecoder, ImageReader, ImageResult, Limits, RgbaImage};
use moxcms::{ColorProfile, DataColorSpace, Layout, TransformOptions};
use ratatui::buffer::{Buffer, Cell};
use ratatui::layout::{Rect, Size};
use ratatui::style::{Color, Style};
use ratatui::text::{Line, Span};
use ratatui::widgets::Widget;
use ratatui_image::protocol::Protocol;
use ratatui_image::protocol::halfblocks::Halfblocks;
use ratatui_image::protocol::iterm2::Iterm2;
use ratatui_image::protocol::kitty::Kitty;
use ratatui_image::protocol::sixel::Sixel;

use super::graphics::ImageSupport;
use crate::model::files::previews::{Graphics, Preview};

/// Maximum bytes of a decoded image.
const DECODED_BYTES_MAX: u64 = 160 << 20;

/// The side of a profile picture in pixels, and its largest size in bytes, as the protocol says.
const PROFILE_SIDE: u32 = 96;
const PROFILE_BYTES_MAX: usize = 8 * 1024;

/// The grey behind transparent pixels, on which both black and white lines show.
const BACKDROP: u32 = 0xb0;

const PLACEHOLDER: char = '\u{10eeee}';

/// A placeholder's colour names its image. Colours below this one are written in other ways.
const FIRST_IMAGE_COLOUR: u8 = 16;

/// The first byte of an image's id keeps clients in one tmux apart. It is written as a combining mark, and this many
/// marks take no cell in any terminal.
const ID_PREFIXES: u32 = 29;

/// An image that is ready for the terminal.
pub(crate) struct Picture {
    pub preview: Preview,
    /// The sequence that gives kitty the pixels. It goes before the placeholders.
    pub transmission: Option<String>,
}

/// How to encode one image.
#[derive(Clone, Copy)]
pub(crate) struct Encoder {
    pub support: ImageSupport,
    /// The pixels of a cell.
    pub cell: Size,
    /// The cells of the image.
    pub size: Size,
    pub slot: u8,
}

impl Encoder {
    /// Returns the pixels that the terminal can show in the image's cells.
    pub(crate) fn pixels(&self) -> (u32, u32) {
        let cell = match self.support.graphics {
            Graphics::Off | Graphics::Blocks => Size::new(1, 2),
            Graphics::Kitty | Graphics::Sixel | Graphics::Iterm2 => self.cell,
        };
        (
            u32::from(self.size.width) * u32::from(cell.width),
            u32::from(self.size.height) * u32::from(cell.height),
        )
    }

    pub(crate) fn encode(&self, bytes: &[u8]) -> Result<Picture, String> {
        let (mut image, profile) = decode(bytes).map_err(|error| error.to_string())?;
        let (width, height) = self.pixels();
        if image.width() > width || image.height() > height {
            image = image.thumbnail(width, height);
        }
        let image = in_srgb(image, profile);
        let size = self.size;
        let is_in_tmux = self.support.is_in_tmux;
        let preview = match self.support.graphics {
            Graphics::Kitty => return self.placeholders(image),
            Graphics::Off | Graphics::Blocks => {
                Halfblocks::new(opaque(image), size).map(|blocks| self.blocks(blocks))
            }
            Graphics::Sixel => Sixel::new(opaque(image), size, is_in_tmux)
                .map(|sixel| Preview::Sequence(sixel.data.into())),
            Graphics::Iterm2 => Iterm2::new(opaque(image), size, is_in_tmux)
                .map(|inline| Preview::Sequence(inline.data.into())),
        };
        Ok(Picture {
            preview: preview.map_err(|error| error.to_string())?,
            transmission: None,
        })
    }

    fn blocks(&self, blocks: Halfblocks) -> Preview {
        let colour = |colour| {
            if self.support.has_true_colour {
                colour
            } else {
                nearest_of_256(colour)
            }
        };
        rows(&render(&Protocol::Halfblocks(blocks)), |cell| {
            let symbol = ["▀", "▄"]
                .into_iter()
                .find(|symbol| *symbol == cell.symbol());
            let style = Style::new().fg(colour(cell.fg)).bg(colour(cell.bg));
            Span::styled(symbol.unwrap_or(" "), style)
        })
    }

    /// The colour is one of 256, because tmux may change any other.
    fn placeholders(&self, image: DynamicImage) -> Result<Picture, String> {
        let colour = FIRST_IMAGE_COLOUR + self.slot;
        let id = ((std::process::id() % ID_PREFIXES + 1) << 24) | u32::from(colour);
        let compress = true;
        let shares_memory = false;
        let is_in_tmux = self.support.is_in_tmux;
        let kitty = Kitty::new(image, self.size, id, is_in_tmux, compress, shares_memory);
        let cells = render(&Protocol::Kitty(kitty.map_err(|error| error.to_string())?));
        // The first cell has the transmission before its placeholder.
        let transmission = cells[(0, 0)].symbol().split(PLACEHOLDER).next();
        let preview = rows(&cells, |cell| {
            let start = cell.symbol().find(PLACEHOLDER).unwrap_or(0);
            let symbol = cell.symbol()[start..].to_owned();
            Span::styled(symbol, Color::Indexed(colour))
        });
        Ok(Picture {
            preview,
            transmission: transmission.map(str::to_owned),
        })
    }
}

/// Returns the middle of an image as a profile picture, in the best quality that a node takes.
pub(crate) fn profile_picture(bytes: &[u8]) -> Option<Vec<u8>> {
    let (image, profile) = decode(bytes).ok()?;
    let side = image.width().min(image.height());
    let square = image.crop_imm(
        (image.width() - side) / 2,
        (image.height() - side) / 2,
        side,
        side,
    );
    let small = square.resize_exact(PROFILE_SIDE, PROFILE_SIDE, FilterType::Triangle);
    let small = opaque(in_srgb(small, profile)).into_rgb8();
    [90, 75, 50, 25].into_iter().find_map(|quality| {
        let mut jpeg = Vec::new();
        JpegEncoder::new_with_quality(&mut jpeg, quality)
            .encode_image(&small)
            .ok()?;
        (jpeg.len() <= PROFILE_BYTES_MAX).then_some(jpeg)
    })
}

/// Also returns the colour profile.
fn decode(bytes: &[u8]) -> ImageResult<(DynamicImage, Option<Vec<u8>>)> {
    let mut limits = Limits::default();
    limits.max_alloc = Some(DECODED_BYTES_MAX);
    let mut reader = ImageReader::new(Cursor::new(bytes)).with_guessed_format()?;
    reader.limits(limits.clone());
    let mut decoder = reader.into_decoder()?;
    limits.reserve(decoder.total_bytes())?;
    let orientation = decoder.orientation();
    let profile = decoder.icc_profile();
    let mut image = DynamicImage::from_decoder(decoder)?;
    if let Ok(orientation) = orientation {
        image.apply_orientation(orientation);
    }
    Ok((image, profile.ok().flatten()))
}

/// Terminals know no colour profiles. An image whose profile cannot be used stays as it is.
fn in_srgb(image: DynamicImage, profile: Option<Vec<u8>>) -> DynamicImage {
    let convert = || {
        let profile = ColorProfile::new_from_slice(&profile?).ok()?;
        (profile.color_space == DataColorSpace::Rgb).then_some(())?;
        let srgb = ColorProfile::new_srgb();
        let options = TransformOptions::default();
        let transform = profile.create_transform_8bit(Layout::Rgba, &srgb, Layout::Rgba, options);
        let mut converted = RgbaImage::new(image.width(), image.height());
        let done = transform.ok()?.transform(&image.to_rgba8(), &mut converted);
        done.ok().map(|()| converted.into())
    };
    convert().unwrap_or(image)
}

fn opaque(image: DynamicImage) -> DynamicImage {
    if !image.color().has_alpha() {
        return image;
    }
    let mut pixels = image.into_rgba8();
    for pixel in pixels.pixels_mut() {
        let alpha = u32::from(std::mem::replace(&mut pixel[3], u8::MAX));
        for part in &mut pixel.0[..3] {
            *part = ((u32::from(*part) * alpha + BACKDROP * (255 - alpha)) / 255) as u8;
        }
    }
    pixels.into()
}

fn render(protocol: &Protocol) -> Buffer {
    let size = protocol.size();
    let mut cells = Buffer::empty(Rect::new(0, 0, size.width, size.height));
    ratatui_image::Image::new(protocol).render(cells.area, &mut cells);
    cells
}

fn rows(cells: &Buffer, span: impl Fn(&Cell) -> Span<'static>) -> Preview {
    let rows = cells.content.chunks(usize::from(cells.area.width).max(1));
    let lines = rows.map(|row| Line::from_iter(row.iter().map(&span)));
    Preview::Rows(lines.collect())
}

/// Returns the nearest colour of xterm's cube and greys.
fn nearest_of_256(colour: Color) -> Color {
    let Color::Rgb(red, green, blue) = colour else {
        return colour;
    };
    let darkest = red.min(green).min(blue);
    let brightest = red.max(green).max(blue);
    if brightest - darkest < 16 && (4..244).contains(&green) {
        // The 24 greys are 8, 18, … 238.
        return Color::Indexed(232 + ((green - 3) / 10).min(23));
    }
    // The cube's levels are 0, 95, 135, … 255.
    let level = |part: u8| match part {
        ..48 => 0,
        48..115 => 1,
        115.. => (part - 35) / 40,
    };
    Color::Indexed(16 + 36 * level(red) + 6 * level(green) + level(blue))
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn the_colours_of_a_wide_gamut_image_are_converted() {
        let green = RgbaImage::from_pixel(1, 1, [117, 251, 76, 255].into());
        let profile = ColorProfile::new_display_p3().encode().ok();
        let [red, green, blue, _] = in_srgb(green.into(), profile).into_rgba8()[(0, 0)].0;
        assert!(red < 20 && green > 250 && blue < 20, "{red} {green} {blue}");
    }
}
