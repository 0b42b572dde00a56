// Kinds of images as cameras and programs write them, each as the shell command that makes the file `$F`. `photo.png` has 480 x 320
// pixels, `cut-out.png` is the same with translucent and transparent areas, and `frames.miff` has three frames.
export const profiles = '/usr/share/color/icc/ghostscript'

const inProfile = (name: string) => `-profile ${profiles}/srgb.icc -profile ${profiles}/${name}.icc`
const from =
  (source: string) =>
  (options = '', prefix = '') =>
    `convert ${source} ${options} ${prefix}$F`
const [photo, cutOut, frames] = [from('photo.png'), from('cut-out.png'), from('frames.miff')]
const tagged = (command: string, tags: string) =>
  `${command} && exiftool -q -n -overwrite_original ${tags} $F`
const drawing = (size: string, ground = '') =>
  `echo '<svg xmlns="http://www.w3.org/2000/svg" ${size}>${ground}<circle cx="150" cy="120" r="100" fill="#c03020"/></svg>' > $F`

export const sources = [
  `convert $PHOTO -strip -resize 480x320! -fill '#28b450' -draw 'rectangle 0,0 240,120' -fill '#c83c28' -draw 'rectangle 320,160 480,320' PNG24:photo.png`,
  'convert photo.png \\( -size 480x320 radial-gradient: -level 5%,50% \\) -alpha off -compose CopyOpacity -composite PNG32:cut-out.png',
  'convert photo.png \\( +clone -flop \\) \\( +clone -flip \\) -set delay 20 -loop 0 frames.miff',
].join(' && ')

const place =
  '-GPSLatitude=52.5 -GPSLongitude=13.4 -XMP:City=Hometown -IPTC:City=Hometown -Make=Camera -Comment=Hometown'

export const kinds: Readonly<Record<string, string>> = {
  ...Object.fromEntries(
    [1, 2, 3, 4, 5, 6, 7, 8].map((turn) => [
      `orientation-${turn}.jpg`,
      tagged(photo(), `-Orientation=${turn}`),
    ]),
  ),
  'progressive.jpg': photo('-interlace Plane'),
  'grey.jpg': photo('-colorspace Gray'),
  'chroma-444.jpg': photo('-sampling-factor 1x1'),
  'chroma-422.jpg': photo('-sampling-factor 2x1'),
  'chroma-411.jpg': photo('-sampling-factor 4x1'),
  'poor.jpg': photo('-quality 8'),
  'cmyk.jpg': photo(inProfile('default_cmyk')),
  'adobe-rgb.jpg': photo(inProfile('a98')),
  'prophoto.jpg': photo(inProfile('rommrgb')),
  'adobe-rgb-turned.jpg': tagged(photo(inProfile('a98')), '-Orientation=8'),
  '108-megapixels.jpg':
    'ffmpeg -v error -i photo.png -vf scale=12000:9000:flags=neighbor -pix_fmt yuvj420p -q:v 5 $F',
  'motion-photo.jpg': `${photo()} && ffmpeg -v error -i photo.png -c:v mpeg4 film.mp4 && cat film.mp4 >> $F`,
  'two-in-one.jpg': `${photo()} && convert photo.png -negate jpg:- >> $F`,
  'panorama.jpg': photo('-resize 4000x1000!'),
  'odd-sides.jpg': photo('-resize 333x777!'),
  'smaller.jpg': photo('-resize 90x'),
  'png-by-another-name.jpg': photo('', 'PNG:'),
  'copyright-exif.jpg': tagged(photo(), `${place} '-EXIF:Copyright=© Zoë & Co'`),
  'copyright-xmp.jpg': tagged(photo(), `${place} '-XMP:Rights=© Zoë & Co'`),
  'copyright-iptc.jpg': tagged(photo(), `${place} '-IPTC:CopyrightNotice=© Zoë & Co'`),
  'plain.png': photo(),
  'interlaced.png': photo('-interlace PNG'),
  '16-bit.png': photo('', 'PNG48:'),
  '16-bit-adobe-rgb.png': photo(`-depth 16 ${inProfile('a98')}`, 'PNG48:'),
  '16-bit-alpha.png': cutOut('', 'PNG64:'),
  '16-bit-grey.png': photo('-colorspace Gray -define png:bit-depth=16'),
  'grey.png': photo('-colorspace Gray'),
  'grey-alpha.png': cutOut('-colorspace Gray'),
  '1-bit.png': photo('-colorspace Gray -threshold 50% -depth 1'),
  'palette.png': photo('', 'PNG8:'),
  'palette-clear.png': cutOut('', 'PNG8:'),
  'palette-half-clear.png': cutOut('+dither -colors 100 -depth 8'),
  'alpha.png': cutOut(),
  'adobe-rgb-alpha.png': cutOut(inProfile('a98')),
  'one-pixel.png': photo('-resize 1x1!'),
  'apng.png': 'ffmpeg -v error -loop 1 -i photo.png -vf rotate=n -frames:v 3 -f apng $F',
  'still.gif': photo(),
  'interlaced.gif': photo('-interlace GIF'),
  'clear.gif': cutOut(),
  'small-frame.gif': cutOut('-resize 200x200! -repage 480x320+100+50'),
  'animated.gif': frames(),
  'animated-optimised.gif': frames('-layers Optimize'),
  'animated-clear.gif': cutOut('\\( +clone -roll +90+0 \\) -set dispose Background -set delay 20'),
  'lossy.webp': photo(),
  'lossless.webp': photo('-define webp:lossless=true'),
  'alpha.webp': cutOut(),
  'adobe-rgb.webp': photo(inProfile('a98')),
  'animated.webp': frames(),
  'plain.avif': photo('-resize 240x'),
  'phone.heic': photo('-resize 240x'),
  'plain.tif': photo('-compress LZW'),
  'turned.tif': photo('-orient RightTop'),
  '16-bit-prophoto.tif': photo(`-depth 16 ${inProfile('rommrgb')}`),
  'cmyk.tif': photo(inProfile('default_cmyk')),
  'pages.tif': frames(),
  'drawing.svg': drawing('width="480" height="320"', '<rect width="480" height="320" fill="#2060a0"/>'),
  'clear.svg': drawing('viewBox="0 0 480 320"'),
}
