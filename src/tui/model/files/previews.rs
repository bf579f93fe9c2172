//! The images and first lines that the client has fetched, and the space that they take. That space follows from the
//! link alone, so rows do not move when a preview arrives.

use std::cell::RefCell;
use std::collections::HashMap;
use std::sync::Arc;

use chat_protocol::Ts;
use chat_protocol::files::{FileKey, FileLink};
use ratatui::layout::Size;
use ratatui::text::Line;

use crate::model::live_list::ViewedMessage;
use crate::model::message_list::MessageList;

/// Maximum previews in memory, and so in a terminal that keeps images.
pub(crate) const PREVIEWS_MAX: u8 = 64;

/// The largest image in the timeline, in cells.
const TIMELINE_IMAGE_MAX: Size = Size::new(60, 12);

/// kitty's placeholders can number this many rows and columns.
const IMAGE_CELLS_MAX: u16 = 297;

/// The pixels of a cell if the terminal does not tell them. They are few, so that an image rather stays too small.
const USUAL_CELL: Size = Size::new(8, 16);

/// Maximum rows for the first lines of a text file.
const TEXT_ROWS_MAX: u64 = 4;

/// The rows are reserved before the text has come, so a small file gets one for each line that it could have.
const TEXT_ROW_BYTES: u64 = 2;

/// The endings of files whose first lines are shown.
const TEXT_ENDINGS: &str = "c cfg conf cpp cs css csv diff env go h html ini java js json jsonl kt log lua md mjs out \
    patch php pl py rb rs rst sh sql swift tf toml ts tsv tsx txt xml yaml yml";

/// How the terminal shows images.
#[derive(Clone, Copy, Debug, Default, PartialEq, Eq)]
pub enum Graphics {
    #[default]
    Off,
    Blocks,
    Kitty,
    /// Like `Iterm2`, it leaves debris when text moves. So the timeline has half blocks.
    Sixel,
    Iterm2,
}

#[derive(Clone, Copy, Debug, PartialEq, Eq, Hash)]
pub(crate) enum Shape {
    FirstLines(u16),
    Timeline(Size),
    Viewer(Size),
}

#[derive(Clone, Debug)]
pub(crate) enum Preview {
    Loading,
    Failed {
        why: String,
        at: Ts,
    },
    /// The lines are not sanitized.
    Lines(Vec<String>),
    /// Half blocks or kitty's placeholders, which scroll like text.
    Rows(Vec<Line<'static>>),
    /// An escape sequence that draws the image at the cursor.
    Sequence(Arc<str>),
}

#[derive(Clone, Debug)]
pub(crate) struct CachedPreview {
    pub preview: Preview,
    /// A number below [`PREVIEWS_MAX`] that no other preview has. kitty knows the image by it.
    pub slot: u8,
}

#[derive(Clone, Debug, Default)]
pub(crate) struct Previews {
    pub graphics: Graphics,
    /// The pixels of a cell.
    pub cell: Option<Size>,
    pub cached: HashMap<(FileKey, Shape), CachedPreview>,
    /// The previews that the last screen has asked for. Views do not change the state, so this needs a `RefCell`.
    pub wanted: RefCell<Vec<(FileLink, Shape)>>,
}

/// The panel that shows the images of a message in full size.
#[derive(Clone, Debug)]
pub(crate) struct Viewer {
    pub images: Vec<FileLink>,
    pub at: usize,
    pub source: Option<Box<ViewedMessage>>,
    /// The list to return to.
    pub list: Option<Box<MessageList>>,
}

impl Previews {
    /// Returns a preview, and notes that the screen needs it.
    pub(crate) fn get(&self, link: &FileLink, shape: Shape) -> &Preview {
        let mut wanted = self.wanted.borrow_mut();
        let is_noted = |(known, of): &(FileLink, Shape)| known.key == link.key && *of == shape;
        if wanted.len() < usize::from(PREVIEWS_MAX) && !wanted.iter().any(is_noted) {
            wanted.push((link.clone(), shape));
        }
        let cached = self.cached.get(&(link.key.clone(), shape));
        cached.map_or(&Preview::Loading, |cached| &cached.preview)
    }

    /// Drops what has arrived, because the terminal may have lost it.
    pub(crate) fn clear(&mut self) {
        let is_loading = |cached: &CachedPreview| matches!(cached.preview, Preview::Loading);
        self.cached.retain(|_, cached| is_loading(cached));
    }

    pub(crate) fn cell(&self) -> Size {
        self.cell.unwrap_or(USUAL_CELL)
    }

    /// Returns the preview that a file has in the timeline, whose text has `columns`.
    pub(crate) fn in_timeline(
        &self,
        link: &FileLink,
        columns: usize,
        screen: (u16, u16),
    ) -> Option<Shape> {
        let Some(pixels) = link.key.file.top_pixels().or(link.key.file.pixels) else {
            let (_, ending) = link.name.as_str().rsplit_once('.')?;
            let mut endings = TEXT_ENDINGS.split_whitespace();
            endings.find(|known| known.eq_ignore_ascii_case(ending))?;
            let rows = link.key.file.size.div_ceil(TEXT_ROW_BYTES);
            return (rows > 0).then_some(Shape::FirstLines(rows.min(TEXT_ROWS_MAX) as u16));
        };
        let columns = columns.min(usize::from(TIMELINE_IMAGE_MAX.width)) as u16;
        let space = Size::new(columns, TIMELINE_IMAGE_MAX.height.min(screen.1 / 2));
        let size = self.fit(pixels, space, self.graphics != Graphics::Kitty);
        (self.graphics != Graphics::Off).then_some(Shape::Timeline(size))
    }

    /// Returns the size of an image in the viewer, which leaves a row above it and two below.
    pub(crate) fn in_viewer(&self, link: &FileLink, screen: (u16, u16)) -> Size {
        let columns = screen.0;
        let rows = screen.1.saturating_sub(3);
        let space = Size::new(columns.min(IMAGE_CELLS_MAX), rows.min(IMAGE_CELLS_MAX));
        let pixels = link.key.file.pixels.unwrap_or_default();
        self.fit(pixels, space, self.graphics == Graphics::Blocks)
    }

    /// Returns the cells that an image takes within `space`. No pixel grows, except to one half block.
    fn fit(&self, (width, height): (u32, u32), space: Size, in_blocks: bool) -> Size {
        let cell = self.cell();
        let columns = f64::from(width.max(1)) / f64::from(cell.width);
        let rows = f64::from(height.max(1)) / f64::from(cell.height);
        let zoom_max = f64::from(if in_blocks { cell.width } else { 1 });
        let zoom = zoom_max
            .min(f64::from(space.width) / columns)
            .min(f64::from(space.height) / rows);
        let cells = |exact: f64| ((exact * zoom).round() as u16).max(1);
        Size::new(cells(columns), cells(rows))
    }
}

impl Viewer {
    pub(crate) fn image(&self) -> &FileLink {
        &self.images[self.at]
    }
}
